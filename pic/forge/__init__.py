"""Talks to GitHub and GitLab: posts reports, and reads who acknowledged what."""
