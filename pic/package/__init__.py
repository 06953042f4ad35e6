"""Offers `pic.Exposure` to programs in every language, as a Pulumi package."""
