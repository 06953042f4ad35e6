"""Shows the explanation of a host, its access and its history."""
