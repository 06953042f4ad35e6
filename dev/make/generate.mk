##@ Generated files

.PHONY: expected docs pictures lock

expected: setup ## Rewrites the expected wording of messages; ARGS=tests/unit/cli
	@$(MAKE) --no-print-directory test-python ARGS="--snapshot-update $(ARGS)"

docs: setup ## Writes the generated pages and files
	@$(PY) -m dev.manual.docs

pictures: toolchain ## Draws the pictures of the manual; needs Chromium
	@$(PY) -m dev.manual.pictures

# Each command names its platforms, so that every machine writes the same files. The lock for users has all, because macOS needs psutil.
# A release must be a week old, because most malicious or broken ones are withdrawn within days.
lock: COMPILE = $(VENV)/bin/uv pip compile --quiet --upgrade --no-strip-extras --generate-hashes --no-header --no-annotate \
  --python-version $(OLDEST_PYTHON) --exclude-newer "7 days"
lock: setup ## Upgrades the lock files to the latest releases
	@for out in "requirements.txt --universal" "requirements-dev.txt --extra dev --python-platform linux"; do \
	  $(COMPILE) --constraint dev/constraints.txt pyproject.toml --output-file $$out || exit; done
	@$(COMPILE) --python-platform linux dev/releasing/publishing.in --output-file dev/releasing/publishing.txt
