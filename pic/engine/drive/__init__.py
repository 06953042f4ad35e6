"""Step 3: drives Pulumi through the passes of a deployment or a destroy."""
