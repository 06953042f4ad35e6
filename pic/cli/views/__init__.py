"""Shows hosts and DNS records as text or JSON, for `pic status`."""
