"""Says which changes `pic:autoApprove` may deploy. Begin with `explicit_edits`."""
