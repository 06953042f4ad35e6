"""Offers the resources of Pangolin to the engine, as a Pulumi provider."""
