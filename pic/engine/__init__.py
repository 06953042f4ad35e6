"""Deploys a plan with Pulumi, in four steps: `prepare`, `declare`, `drive` and `outcome`."""
