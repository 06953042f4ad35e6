##@ Benchmarks (bench/README.md)

.PHONY: bench bench-register bench-routes bench-component bench-plan bench-pihole bench-page bench-pangolin bench-everyday bench-watch bench-audit bench-controller

bench: setup ## Times pic against its yardsticks and goals; BENCH_HOSTS=50,500,1000 BENCH_ROWS=first,change BENCH_ROUNDS=3
	@$(PY) -m bench

bench-register: setup ## Measures the size of the register and what it adds to a run; BENCH_HOSTS=10000 BENCH_ROUNDS=5
	@$(PY) -m bench.register

bench-routes: setup ## Times 1,000 HTTPRoutes against 1,000 Ingresses; BENCH_ROUNDS=3
	@$(PY) -m bench.routes

bench-component: setup ## Times pic.Exposure against a stack of pic, and the package against pic.Exposure, with nothing to do; BENCH_HOSTS=100 BENCH_ROUNDS=7 BENCH_OPTIMISED=0
	@$(PY) -m bench.component

bench-plan: setup ## Times the planning of 1,000 to 10,000 Ingresses in memory
	@$(PY) -m bench.plan

bench-pihole: setup ## Times 100 and 1,000 records in Pi-hole and looks for DNS gaps; BENCH_HOSTS=100
	@$(PY) -m dev.pihole fetch
	@$(PY) -m bench.pihole

bench-page: setup ## Times the page of 5,000 hosts, and a search in it, in a real browser; BENCH_HOSTS=5000
	@$(PY) -m bench.page

bench-pangolin: setup ## Times Pangolin itself as a target against the server alone; BENCH_HOSTS=300 BENCH_ROWS=deploy,import
	@$(PY) -m bench.pangolin

bench-everyday: setup ## Times pic up and pulumi up by process, and counts their requests; BENCH_HOSTS=50,500 BENCH_ROUNDS=3 BENCH_BEFORE=COMMIT
	@$(PY) -m bench.everyday

bench-watch: setup ## Times the watcher from Ingress to object, and measures it when idle; BENCH_HOSTS=1000 BENCH_ROUNDS=30
	@BENCH_ROWS=watcher BENCH_HOSTS=$${BENCH_HOSTS:-1000} BENCH_WATCH_ROUNDS=$${BENCH_ROUNDS:-30} BENCH_ROUNDS=3 $(PY) -m bench

bench-audit: toolchain ## Counts the resyncs and requests until the watcher finds edits among 1,000 hosts
	@$(PY) -m bench.audit

bench-controller: toolchain ## Measures the idle watcher with 1,000 Ingresses of an ingress controller, of which 50 opt in
	@$(PY) -m bench.controller
