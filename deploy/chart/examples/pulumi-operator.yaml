# A Stack for the Pulumi Kubernetes Operator.
mode: operator
operator:
  repository: https://git.example/platform/exposure.git
state:
  url: s3://my-states/team?region=eu-central-1
