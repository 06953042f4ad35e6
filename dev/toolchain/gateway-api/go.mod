// Nothing is built from this module. It pins the CRDs and the conformance tests of the Gateway API.
module pic.invalid/gateway-api

go 1.27.0

require (
	sigs.k8s.io/gateway-api v1.7.1
	sigs.k8s.io/gateway-api/conformance v1.7.0
)
