"""Records how far visitors get at a real Pangolin, and replays that against the simulator."""
