"""Installs the virtual environments, and the programs that tests need beside the toolchain."""
