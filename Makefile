.DEFAULT_GOAL := help
SHELL := /bin/bash
PYTHON ?= python3
VENV := .venv
PY := $(VENV)/bin/python
ARGS ?=
MANIFESTS ?= dev/try
SEED ?= 1
PUBLISHING := .toolchain/publishing
TRY := .toolchain/try
# Most tests of the engine wait for processes. Three workers keep two processors busy.
WORKERS ?= 3
# The markers of the tests that need more than Python.
HEAVY := engine or cluster or browser
# The folders that have only such tests. Each worker would import them just to leave them out.
HEAVY_FOLDERS := tests/engine tests/cluster tests/browser
TESTS ?= $(HEAVY_FOLDERS) tests/toolchain
# `make ci` sets these two to `no` and `test-rest`, to end within 65 minutes on two slow processors.
WEEKLY ?= yes
PYTHON_STEP = test-python ARGS="--cov --cov-report=term"
UNLESS_WEEKLY = $(if $(filter no,$(WEEKLY)), and not weekly)
HEAVY_SELECTED = ($(HEAVY))$(UNLESS_WEEKLY)
# Runs the tests that need only Python, once -m has left out HEAVY.
PYTHON_TESTS := $(PY) -m pytest -q -n auto --maxprocesses 4 --dist worksteal \
  $(addprefix --ignore ,$(HEAVY_FOLDERS) tests/installed tests/runners)
# The modules whose server can be a real Pangolin. The tests of safety make thousands of changes, in the simulated one.
REAL := tests/dev/test_pangolin_api.py tests/dev/test_pangolin_api_routes.py \
  tests/unit/targets/pangolin_api tests/engine/test_pangolin_provider.py tests/engine/test_visitors*.py \
  tests/engine/test_component.py tests/engine/test_job_account.py --ignore-glob '*/test_*_safety.py'
# Some environments set this variable. Without compiled modules each start of pic takes 0.1 s longer.
unexport PYTHONDONTWRITEBYTECODE

.PHONY: help try setup wheel image tutorial docs-site pictures lock toolchain engine servers practice cluster pihole pangolin kubectl fmt lint types types-darwin test expected test-fast test-python test-rest test-engine test-all test-newest test-pangolin record-pangolin cases compare histories histories-engine test-traefik test-runners test-node kills sequences chaos fuzz bench bench-plan bench-routes bench-component bench-register bench-pihole bench-pangolin bench-page bench-watch bench-audit bench-controller docs demo demo-pangolin demo-pihole ci ci-start ci-rest clean

##@ Start here

try: $(TRY)/.ready ## Shows what pic would expose for example files; MANIFESTS=FOLDER
	$(TRY)/bin/python -m pic plan --offline --manifests $(MANIFESTS) $(ARGS)

setup: $(VENV)/.ready ## Creates .venv with the pinned packages

$(VENV)/.ready: requirements-dev.txt pyproject.toml
$(TRY)/.ready: requirements.txt
$(PUBLISHING)/.ready: dev/releasing/publishing.txt
$(VENV)/.ready $(TRY)/.ready $(PUBLISHING)/.ready:
	@echo "setup: installing $(filter %.txt,$^) into $(@D)"
	@dev/setup/venv.sh $(@D) $(PYTHON)
	@dev/setup/install.sh $(@D) --require-hashes -r $(filter %.txt,$^)
	@$(if $(filter pyproject.toml,$^),dev/setup/install.sh $(@D) --no-build-isolation --editable .)
	@touch $@

test: setup ## Runs the quick tests that need only Python
	@$(PYTHON_TESTS) --part=quick -m "not ($(HEAVY))" $(ARGS)
	@echo "make test-python adds most runs against simulated servers, the slow tests, and those of the chart, the manual and the tools."
	@echo "make test-all adds those, the tests on the real engine, the real API server and a browser, and the tutorial."
	@echo "It also installs programs such as helm, flux and dnsmasq, without which some tests are skipped."

fmt: setup ## Formats the code
	@$(VENV)/bin/ruff format .
	@$(VENV)/bin/ruff check --fix .

lint: types types-darwin ## Checks the style, the types and the imports
	@$(VENV)/bin/ruff check .
	@$(VENV)/bin/ruff format --check .
	@$(VENV)/bin/lint-imports --no-logo
	@$(PY) -m dev.checks.marks

types: setup ## Checks only the types
	@$(VENV)/bin/mypy

types-darwin: setup ## Checks the types as on macOS
	@$(VENV)/bin/mypy --platform darwin --cache-dir .mypy_cache/darwin pic dev __main__.py

help: ## Lists the targets
	@awk -F ':.*## ' '/^##@ / {printf "%s%s\n", gap, substr($$0, 5); gap = "\n"} \
	  /^[a-z-]+:.*## / {printf "  \033[1m%-17s\033[0m %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##@ After a change

test-python: setup ## Runs all tests that need only Python; ARGS=tests/histories
	@$(PYTHON_TESTS) -m "not ($(HEAVY))$(UNLESS_WEEKLY)" $(ARGS)

test-rest: setup ## Runs those of them that make test leaves out
	@$(PYTHON_TESTS) --part=rest -m "not ($(HEAVY))$(UNLESS_WEEKLY)" $(ARGS)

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

test-engine: toolchain servers ## Runs the tests on the real engine, API server and browser; TESTS=tests/cluster WEEKLY=no
	@$(PY) -m pytest -q -n $(WORKERS) --dist loadgroup -m "$(HEAVY_SELECTED)" $(TESTS) $(ARGS)

test-all: toolchain servers ## Runs test-python with coverage, and the tests on the real engine; needs Linux and Go
	@$(MAKE) --no-print-directory $(PYTHON_STEP)
	@$(MAKE) --no-print-directory test-engine
	@$(MAKE) --no-print-directory --jobs 3 test-runners tutorial $(if $(filter yes,$(WEEKLY)),test-newest)

ci: export PIC_NEEDS_PROGRAMS = 1
ci: setup ## Runs lint, docs-site and test-all, without coverage, test-newest and the weekly tests
	@$(MAKE) --no-print-directory ci-start
	@$(MAKE) --no-print-directory test
	@$(MAKE) --no-print-directory ci-rest

# The downloads run beside the build of the engine. Some quick tests need ps, which servers installs.
ci-start: setup ## Runs the steps of ci before make test
	@$(MAKE) --no-print-directory --jobs 3 engine lint servers docs-site

ci-rest: ## Runs the steps of ci after make test
	@$(MAKE) --no-print-directory test-all PYTHON_STEP=test-rest WEEKLY=no

##@ Demos and local servers

demo: setup ## Exposes two hosts and holds a dropped login, on a temporary cluster
	@$(PY) -m dev.demos.demo

demo-pangolin: demo ## Is another name for demo

demo-pihole: setup ## Shows pic with Pi-hole
	@$(PY) -m dev.pihole fetch
	@$(PY) -m dev.demos.demo_pihole

practice: toolchain ## Runs a cluster and a simulated Pangolin for the tutorial
	@$(PY) -m dev.demos.practice

cluster: toolchain ## Runs only a control plane; ARGS=--gateway-api
	@$(PY) -m dev.controlplane $(ARGS)

kubectl: setup ## Runs kubectl against it; ARGS="get ingress -A"
	@$(PY) -m dev.controlplane kubectl -- $(ARGS)

pangolin: setup ## Runs a simulated Pangolin; ARGS="--slow --version 1.22"
	@$(PY) -m dev.pangolin_api $(ARGS)

pihole: setup ## Runs a simulated Pi-hole; ARGS=--tls
	@$(PY) -m dev.pihole fetch
	@$(PY) -m dev.pihole $(ARGS)

##@ Build and install (dev/README.md)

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

##@ More tests (tests/README.md)

tutorial: toolchain ## Types the commands of the tutorial and the guides
	@$(PY) -m pytest -q $(if $(filter no,$(WEEKLY)),-m "not weekly" )tests/installed

cases: setup ## Plans the inputs that other tools got wrong
	@$(PY) -m pytest -q tests/cases

compare: setup ## Lists where the checkout behaves unlike a commit; BASE=main HISTORIES=40 SEED=1
	@$(PY) -m tests.compare $(or $(BASE),main) --histories $(or $(HISTORIES),40) --seed $(SEED) $(ARGS)

test-fast: test ## Is another name for test

test-newest: toolchain ## Tests the program, the providers and the driver with the newest Pulumi SDKs
	@dev/checks/newest_sdks.sh

test-traefik: toolchain servers ## Compares plans with a real Traefik; SETUPS=500 SEED=1
	@$(PY) -m tests.traefik --count $(or $(SETUPS),500) --seed $(SEED) $(ARGS)

test-runners: toolchain servers ## Runs the written workflows under act and gitlab-ci-local; ARGS="-k review"
	@$(PY) -m dev.runners -m "$(HEAVY_SELECTED)" $(ARGS)

test-node: setup ## Installs the chart on a node in QEMU, as root; ARGS="-k pihole"
	@$(PY) -m dev.node $(ARGS)

test-pangolin: toolchain ## Tests against the real Pangolin of PANGOLIN_TEST_URL
	@test -n "$$PANGOLIN_TEST_URL" || { echo "test-pangolin: set PANGOLIN_TEST_URL: see tests/README.md"; exit 1; }
	@$(PY) -m pytest -q -n 0 -rs $(REAL) $(ARGS)

record-pangolin: setup ## Records that server's answers; VERSION=1.22.0
	@test -n "$(VERSION)" || { echo "record-pangolin: name the server's version: make record-pangolin VERSION=1.22.0"; exit 1; }
	@$(PY) -m dev.pangolin_api.recording tests/dev/recordings/pangolin-$(VERSION).jsonl

##@ Long searches for faults

histories: setup ## Searches random histories for a broken promise; HISTORIES=1000 SEED=1
	@$(PY) -m tests.histories --count $(or $(HISTORIES),1000) --seed $(SEED) --workers $(WORKERS) $(ARGS)

histories-engine: toolchain ## Runs such histories on the real engine; HISTORIES=5 SEED=1
	@echo "histories-engine: seed $(SEED)"
	@PIC_HISTORIES=$(or $(HISTORIES),5) PIC_SEED=$(SEED) $(PY) -m pytest -q -n $(WORKERS) tests/engine/test_histories.py -k breaks_no_invariant $(ARGS)

kills: setup toolchain ## Kills deployments at random, and checks that the next run repairs each; SEED=1
	@echo "kills: seed $(SEED)"
	@PIC_KILLS=20 PIC_SEED=$(SEED) $(PY) -m pytest -q -n 2 tests/engine/test_killed.py tests/engine/test_killed_public.py tests/engine/test_migration.py

sequences: toolchain ## Compares partial passes with full ones; SEED=1
	@echo "sequences: seed $(SEED)"
	@PIC_STACKS=5 PIC_CHANGES=20 PIC_SEED=$(SEED) $(PY) -m pytest -q tests/engine/test_targeted_sequences.py

chaos: setup toolchain ## Runs the watcher among failures; CHAOS_SECONDS=120 CHAOS_SEED=7 CHAOS_TARGET=pangolin-api
	@CHAOS_SEED=$(or $(CHAOS_SEED),$(SEED)) $(PY) -m dev.chaos

fuzz: setup ## Plans 20,000 mutated manifests; SEED=1 ARGS="--corpus FOLDER"
	@$(PY) -m dev.checks.fuzz --seed $(SEED) $(ARGS)

##@ Benchmarks

bench: setup ## Times pic against its yardsticks and goals, in ten minutes; BENCH_HOSTS=50,500,1000 BENCH_ROWS=first,change BENCH_ROUNDS=3
	@$(PY) -m bench

bench-register: setup ## Measures the size of the register and what it adds to a run; BENCH_HOSTS=10000 BENCH_ROUNDS=5
	@$(PY) -m bench.register

bench-routes: setup ## Times 1,000 HTTPRoutes against 1,000 Ingresses, in three minutes; BENCH_ROUNDS=3
	@$(PY) -m bench.routes

bench-component: setup ## Times pic.Exposure against a stack of pic, and the package against pic.Exposure, with nothing to do; BENCH_HOSTS=100 BENCH_ROUNDS=7 BENCH_OPTIMISED=0
	@$(PY) -m bench.component

bench-plan: setup ## Times the planning of 1,000 to 10,000 Ingresses in memory
	@$(PY) -m bench.plan

bench-pihole: setup ## Times 100 and 1,000 records in Pi-hole and looks for DNS gaps, in five minutes; BENCH_HOSTS=100
	@$(PY) -m dev.pihole fetch
	@$(PY) -m bench.pihole

bench-page: setup ## Times the page of 5,000 hosts, and a search in it, in a real browser; BENCH_HOSTS=5000
	@$(PY) -m bench.page

bench-pangolin: setup ## Times Pangolin itself as a target against the server alone, in eight minutes; BENCH_HOSTS=300 BENCH_ROWS=deploy,import
	@$(PY) -m bench.pangolin

bench-watch: setup ## Times the watcher from Ingress to object, and measures it when idle; BENCH_HOSTS=1000 BENCH_ROUNDS=30
	@BENCH_ROWS=watcher BENCH_HOSTS=$${BENCH_HOSTS:-1000} BENCH_WATCH_ROUNDS=$${BENCH_ROUNDS:-30} BENCH_ROUNDS=3 $(PY) -m bench

bench-audit: toolchain ## Counts the resyncs and requests until the watcher finds edits among 1,000 hosts
	@$(PY) -m bench.audit

bench-controller: toolchain ## Measures the idle watcher with 1,000 Ingresses of an ingress controller, of which 50 opt in
	@$(PY) -m bench.controller
