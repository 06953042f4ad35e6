##@ More demos and local servers

.PHONY: demo-pihole cluster kubectl pangolin pihole

demo-pihole: setup ## Shows pic with Pi-hole
	@$(PY) -m dev.pihole fetch
	@$(PY) -m dev.demos.demo_pihole

cluster: toolchain ## Runs only a control plane; ARGS=--gateway-api
	@$(PY) -m dev.controlplane $(ARGS)

kubectl: setup ## Runs kubectl against that control plane; ARGS="get ingress -A"
	@$(PY) -m dev.controlplane kubectl -- $(ARGS)

pangolin: setup ## Runs a simulated Pangolin; ARGS="--slow --version 1.22"
	@$(PY) -m dev.pangolin_api $(ARGS)

pihole: setup ## Runs a simulated Pi-hole; ARGS=--tls
	@$(PY) -m dev.pihole fetch
	@$(PY) -m dev.pihole $(ARGS)
