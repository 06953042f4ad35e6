"""Plans the public TCP and UDP ports of Services."""
