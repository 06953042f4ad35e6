##@ Build and install (dev/README.md)

.PHONY: toolchain engine servers wheel image docs-site clean

toolchain: setup ## Finds or builds Pulumi, its Kubernetes plugin and the control plane
	@$(PY) -m dev.toolchain

engine: setup ## Finds or builds only Pulumi and its plugin
	@$(PY) -m dev.toolchain --engine

servers: setup ## Installs other programs for the tests, such as Helm and Traefik
	@dev/setup/packages.sh
	@$(PY) -m dev.setup.programs
	@$(PY) -m dev.pihole fetch

wheel: $(PUBLISHING)/.ready ## Builds the wheel and the source archive into dist/
	@rm -rf dist
	@$(PUBLISHING)/bin/python -m build --no-isolation
	@$(PUBLISHING)/bin/twine check --strict dist/*

image: setup ## Builds the image with buildah, as root; ARGS="--tag TAG"
	@$(PY) -m dev.image $(ARGS)

docs-site: setup $(PUBLISHING)/.ready ## Builds the manual into site/, and checks its links
	@$(PY) -m dev.manual.docs_site
	@$(PUBLISHING)/bin/mkdocs build --strict

clean: ## Removes what the targets have created in the checkout
	rm -rf $(VENV) .toolchain .pytest_cache .mypy_cache .ruff_cache .coverage htmlcov bench/out dist site
