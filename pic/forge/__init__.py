"""Talks to GitHub, GitLab and Gitea: posts reports, and reads who acknowledged which changes."""
