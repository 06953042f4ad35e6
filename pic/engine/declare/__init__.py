"""Step 2: declares the resources of a plan to Pulumi, inside the program that it runs."""
