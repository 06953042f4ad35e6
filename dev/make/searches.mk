##@ Long searches for faults

.PHONY: histories histories-engine kills sequences chaos fuzz mutants

histories: setup ## Searches random histories for a broken promise; HISTORIES=300 SEED=1
	@$(PY) -m tests.histories --count $(or $(HISTORIES),300) --seed $(SEED) --workers $(WORKERS) $(ARGS)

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

mutants: setup ## Plants 200 faults, and names those that the tests miss; SEED=1 FOLDER=pic/planning/guard
	@$(PY) -m dev.mutants --seed $(SEED) $(if $(FOLDER),--folder $(FOLDER)) \
	  --part=all --snapshot-disable-unused -m "not ($(HEAVY))" $(IGNORE_HEAVY) $(ARGS)
