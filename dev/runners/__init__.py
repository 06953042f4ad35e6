"""Prepares the tests that run the written workflows under real runners, without a network."""
