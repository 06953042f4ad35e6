"""Offers the DNS records of a Pi-hole to the engine, as a Pulumi provider."""
