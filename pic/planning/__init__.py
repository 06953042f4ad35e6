"""Plans the hosts and DNS records, computes their changes, and guards them. No I/O."""
