# Exposes what the Ingresses in the cluster ask for. See pic help run-on-a-schedule.
# This job applies no manifests. Something else must do that, such as Flux, Argo CD or kubectl.
# It needs an hourly pipeline schedule called "pic up", and these protected variables:
# __SECRETS__
pic-up-__NAME__:
  stage: __STAGE__ # One of the stages of your project.
  image: python:3.15.3-trixie
  inherit: {default: [tags]} # The runner must reach the cluster and Pangolin.
  needs: [] # It neither waits for other jobs nor takes their artifacts.
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* up\b/ || $PIC_JOB == "up") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    # To approve a held change, put its digest into the project's CI/CD variable PIC_ACKNOWLEDGE, and run a pipeline.
    - if: $CI_PIPELINE_SOURCE == "web" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: pic-up-__NAME__
  interruptible: false
  timeout: 1h
  environment: {name: __ENVIRONMENT__}
  script:
    - python3 -I -m venv .venv
    - grep -i '^[^#]*pangolin.ingress.controller' requirements.txt | .venv/bin/python -m pip install -q --no-deps -r /dev/stdin
    - .venv/bin/python -m pip install -q --no-compile --require-hashes -r __FILES__/requirements.txt
    - .venv/bin/python -m pip install -q --no-deps --require-hashes -r __FILES__/deploy/backends.txt
    - command -v pulumi || curl -fsSL https://get.pulumi.com | sh -s -- --no-edit-path --version 3.281.0
    - export PATH="$PATH:$HOME/.pulumi/bin"
    - version=$(.venv/bin/python -I -c 'from importlib.metadata import version; print(version("pulumi-kubernetes"))')
    - pulumi plugin install resource kubernetes "$version" --exact
    - .venv/bin/python -m pic.cli.schedule __FLAGS__ --check-protection
  artifacts: # The page of the pipeline lists each refused or unprotected host as a failed test.
    when: always
    access: developer
    expire_in: 2 weeks
    paths: [pic-summary.md]
    reports: {junit: pic-refused.xml}
