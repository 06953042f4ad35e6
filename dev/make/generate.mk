##@ Generated files

.PHONY: expected docs pictures lock

expected: setup ## Rewrites the expected wording of messages; ARGS=tests/unit/cli
	@$(MAKE) --no-print-directory test-python ARGS="--snapshot-update $(ARGS)"

docs: setup ## Writes the generated pages and files
	@$(PY) -m dev.manual.docs

pictures: setup ## Draws the pictures of the manual; needs Chromium
	@$(PY) -m dev.manual.pictures

# The platform is named, so that every machine writes the same files.
lock: COMPILE = $(VENV)/bin/uv pip compile --quiet --no-strip-extras --generate-hashes --no-header --no-annotate \
  --python-version 3.11 --python-platform linux \
  --exclude-newer "$$($(PY) -c 'import time; print(time.strftime("%Y-%m-%d", time.gmtime(time.time() - 7 * 86400)))')"
lock: setup ## Compiles the lock files
	@for out in requirements.txt "requirements-dev.txt --extra dev"; do \
	  $(COMPILE) --constraint dev/constraints.txt pyproject.toml --output-file $$out || exit; done
	@$(COMPILE) dev/releasing/publishing.in --output-file dev/releasing/publishing.txt
