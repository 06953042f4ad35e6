# `pulumi package add` makes a virtual environment here, and installs requirements.txt into it.
runtime: python
