##@ More checks (tests/README.md)

.PHONY: test-all test-rest test-engine types types-darwin tutorial cases compare test-newest test-stranger test-stock test-traefik test-runners test-node test-pangolin record-pangolin

# The modules whose server can be a real Pangolin. The tests of safety make thousands of changes, in the simulated one.
REAL := tests/dev/test_pangolin_api.py tests/dev/test_pangolin_api_routes.py \
  tests/unit/targets/pangolin_api tests/engine/test_pangolin_provider.py tests/engine/test_visitors*.py \
  tests/engine/test_component.py tests/engine/test_job_account.py --ignore-glob '*/test_*_safety.py'

test-all: toolchain servers ## Runs test-python with coverage, and the tests on the real engine; needs Linux and Go
	@$(MAKE) --no-print-directory test-python ARGS="--cov --cov-report=term"
	@$(MAKE) --no-print-directory test-engine
	@$(MAKE) --no-print-directory --jobs 3 test-runners tutorial $(if $(filter yes,$(WEEKLY)),test-newest)

test-rest: setup ## Runs the part of test-python that make test leaves out
	@$(PYTHON_TESTS) --part=rest -m "not ($(HEAVY))$(UNLESS_WEEKLY)" $(ARGS)

test-engine: toolchain servers ## Runs the tests on the real engine, API server and browser; TESTS=tests/cluster WEEKLY=no
	@$(PY) -m pytest -q $(SLOWEST) -n $(WORKERS) --dist loadgroup -m "$(HEAVY_SELECTED)" $(TESTS) $(ARGS)

types: setup ## Checks only the types
	@$(VENV)/bin/mypy

types-darwin: setup ## Checks the types as on macOS
	@$(VENV)/bin/mypy --platform darwin --cache-dir .mypy_cache/darwin pic dev __main__.py

tutorial: toolchain ## Types the commands of the README, the tutorial and the guides
	@$(PY) -m pytest -q $(SLOWEST) $(if $(filter no,$(WEEKLY)),-m "not weekly" )tests/installed

cases: setup ## Plans the inputs that other tools got wrong
	@$(PY) -m pytest -q tests/cases

compare: setup ## Lists where the checkout behaves unlike a commit; BASE=main HISTORIES=40 SEED=1
	@$(PY) -m tests.compare $(or $(BASE),main) --histories $(or $(HISTORIES),40) --seed $(SEED) $(ARGS)

test-newest: toolchain ## Tests the program, the providers and the driver with the newest Pulumi SDKs
	@dev/checks/newest_sdks.sh

test-stranger: setup ## Runs make test in awkward surroundings; ARGS="--target test-python"
	@$(PY) -m dev.checks.stranger $(ARGS)

test-stock: setup ## Installs pic and runs make test on a stock Debian 13; needs root; ARGS="--suite bookworm"
	@$(PY) -m dev.checks.stock $(ARGS)

test-traefik: toolchain servers ## Compares plans with a real Traefik; SETUPS=500 SEED=1
	@$(PY) -m tests.traefik --count $(or $(SETUPS),500) --seed $(SEED) $(ARGS)

test-runners: toolchain servers ## Runs the written workflows under act and gitlab-ci-local; ARGS="-k review"
	@$(PY) -m dev.runners $(SLOWEST) -m "$(HEAVY_SELECTED)" $(ARGS)

test-node: setup ## Installs the chart on a node in QEMU, as root; ARGS="-k pihole"
	@$(PY) -m dev.node $(ARGS)

test-pangolin: toolchain ## Tests against the real Pangolin of PANGOLIN_TEST_URL
	@test -n "$$PANGOLIN_TEST_URL" || { echo "test-pangolin: set PANGOLIN_TEST_URL: see tests/README.md"; exit 1; }
	@$(PY) -m pytest -q -n 0 -rs $(REAL) $(ARGS)

record-pangolin: setup ## Records that server's answers; VERSION=1.29.1
	@test -n "$(VERSION)" || { echo "record-pangolin: name the server's version: make record-pangolin VERSION=1.29.1"; exit 1; }
	@$(PY) -m dev.pangolin_api.recording tests/dev/recordings/pangolin-$(VERSION).jsonl
