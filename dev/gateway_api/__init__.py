"""Shows what pic makes of the Gateway API: of each field, and of its conformance tests."""
