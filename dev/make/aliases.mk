##@ Names from earlier releases, which scripts may still use

.PHONY: test-fast demo-pangolin migrations

test-fast: test ## Is another name for test

demo-pangolin: demo ## Is another name for demo

migrations: ## Runs only the test that moves hosts to HTTPRoutes and back
	@$(MAKE) --no-print-directory test-engine TESTS=tests/engine/test_routes.py ARGS="-k same_objects"
