"""Makes one planned resource of all claims on a host."""
