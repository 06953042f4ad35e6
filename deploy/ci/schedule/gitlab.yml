# Exposes what the Ingresses in the cluster ask for. See pic help run-on-a-schedule.
# This job applies no manifests. Something else must do that, such as Flux, Argo CD or kubectl.
# It needs a pipeline schedule called "pic up", and these protected variables:
# __SECRETS__
pic-up-__NAME__:
  stage: deploy
  image: {name: "pulumi/pulumi-python-3.12:3.274.1", entrypoint: [""]}
  inherit: {default: [tags]} # The runner must reach the cluster and Pangolin.
  dependencies: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* up\b/ || $PIC_JOB == "up") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    # To approve a held change, run a pipeline by hand, with its digest in the variable PIC_ACKNOWLEDGE.
    - if: $CI_PIPELINE_SOURCE == "web" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: pic-up-__NAME__
  interruptible: false
  timeout: 1h
  environment: {name: __ENVIRONMENT__}
  script:
    - python3 -I -m venv .venv
    - .venv/bin/python -m pip install -q --no-compile -r requirements.txt
    - .venv/bin/python -m pip install -q --no-deps --require-hashes -r __BACKENDS__
    - .venv/bin/python -m pic.cli.schedule __FLAGS__
