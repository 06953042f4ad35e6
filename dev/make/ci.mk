##@ What each commit must pass (tests/README.md)

.PHONY: ci ci-start ci-rest

TIMED := dev/checks/timed.sh
WITHOUT_ROOT := dev/checks/without_root.sh

ci: export PIC_NEEDS_PROGRAMS = 1
ci: ## Runs lint, docs-site and all but the weekly tests, without root, and times each step
	@$(TIMED) $(MAKE) --no-print-directory ci-start
	@$(WITHOUT_ROOT) $(TIMED) $(MAKE) --no-print-directory test
	@$(WITHOUT_ROOT) $(MAKE) --no-print-directory ci-rest

# The downloads run beside the build of the engine. Some quick tests need ps, which servers installs.
ci-start: setup ## Runs the steps of ci before make test, which install what the tests need
	@$(MAKE) --no-print-directory --jobs 3 timed-engine timed-lint timed-servers timed-docs-site
	@$(MAKE) --no-print-directory timed-toolchain

ci-rest: ## Runs the steps of ci after make test
	@$(MAKE) --no-print-directory WEEKLY=no timed-test-rest
	@$(MAKE) --no-print-directory WEEKLY=no timed-test-engine
	@$(MAKE) --no-print-directory WEEKLY=no --jobs 2 timed-test-runners timed-tutorial

# Runs a target and prints its time, as in `make timed-lint`.
timed-%:
	@$(TIMED) $(MAKE) --no-print-directory $*
