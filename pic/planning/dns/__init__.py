"""Plans the DNS records."""
