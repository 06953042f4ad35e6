"""Shows plans and their changes, at a terminal and in a pull request."""
