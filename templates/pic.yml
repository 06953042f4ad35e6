# The GitLab component of pic. docs/pipelines.md explains its inputs, schedules and secrets.
spec:
  inputs:
    repository:
      description: The Git URL of pic. Without it, the copy in .gitlab/pic installs what requirements.txt names.
      default: ""
    commit:
      description: The commit of pic to install.
      default: ""
      regex: ^([0-9a-f]{40})?$
    verb:
      description: The jobs to add. Either all, or some of diff, comment, up, drift and snapshot.
      default: all
      regex: ^((all|diff|comment|up|drift|snapshot),? ?)+$
    stack:
      description: The stack, with its settings in stacks/Pulumi.NAME.yaml.
      regex: ^[A-Za-z0-9_.-]+$
    organization:
      description: The organization of the stack in Pulumi Cloud.
      default: ""
    environment:
      description: The first part of the names of the environments NAME-read and NAME-write, which have the secrets.
      default: pic
    manifests:
      description: The file or folder with the manifests.
      default: deploy
    changes:
      description: Other files that start a review, such as the base of a kustomization.
      default: deploy/**/*
    namespace:
      description: The namespace of the objects that name none.
      default: default
    render:
      description: Renders the folder with kustomize, kustomize-helm or helm=RELEASE. The image must contain the tool.
      default: ""
    substitute:
      description: Values for the variables of Flux in the manifests, one NAME=VALUE on each line.
      default: ""
    substitute-from:
      description: Files of the repository with such values, one on each line.
      default: ""
    base:
      description: The commit to compare with.
      default: $CI_MERGE_REQUEST_DIFF_BASE_SHA
    comment:
      description: Whether to post reports as comments.
      default: "true"
      options: ["true", "false"]
    acknowledge:
      description: Digests with commas, or "reviewed" for the labels and comments of merged requests.
      default: reviewed
    check-protection:
      description: Whether up reads every host in full, and not only who gets into the protected ones.
      default: "false"
      options: ["true", "false"]
    cache:
      description: Whether to keep the downloaded packages between runs.
      default: "true"
      options: ["true", "false"]
    image:
      description: An image with Python 3.15 and git, for the jobs that need no engine.
      default: python:3.15.3-trixie
    stage:
      description: The stage of the jobs.
      default: deploy
---
# A schedule starts the jobs that its description names after "pic", as in "pic snapshot up", or the one of PIC_JOB.
.pic-$[[ inputs.stack ]]:
  stage: $[[ inputs.stage ]]
  image: $[[ inputs.image ]]
  timeout: 15m
  # A killed engine leaves its lock, and objects that the state does not contain.
  interruptible: false
  # The scripts, caches and artifacts of other jobs stay away from the secrets of these.
  before_script: []
  after_script: []
  cache: []
  dependencies: []
  variables:
    PIC_SOURCE: $[[ inputs.repository ]]
    PIC_SOURCE_COMMIT: $[[ inputs.commit ]]
    PIC_INPUT_STACK: $[[ inputs.stack ]]
    PIC_INPUT_ORGANIZATION: $[[ inputs.organization ]]
  script:
    - folder=$(mktemp -d)
    - |
      if [ -n "${PIC_SOURCE:-}" ]; then
        git init --quiet "$folder/pic"
        git -C "$folder/pic" fetch --quiet --depth 1 -- "$PIC_SOURCE" "$PIC_SOURCE_COMMIT"
        git -C "$folder/pic" checkout --quiet --detach "$PIC_SOURCE_COMMIT"
      else
        cp -R .gitlab/pic "$folder/pic"
      fi
    - if [ "${PIC_CACHE:-}" = true ]; then export PIP_CACHE_DIR="$PWD/.pic-cache"; fi
    - sh "$folder/pic/deploy/ci/install.sh" "$folder/venv"
    - |
      if [ "$PIC_INPUT_VERB" = up ] || [ "$PIC_INPUT_VERB" = drift ]; then
        command -v pulumi || curl -fsSL https://get.pulumi.com | sh -s -- --no-edit-path --version 3.281.0
        export PATH="$PATH:$HOME/.pulumi/bin"
        version=$("$folder/venv/bin/python" -I -c 'from importlib.metadata import version; print(version("pulumi-kubernetes"))')
        pulumi plugin install resource kubernetes "$version" --exact
      fi
    - '"$folder/venv/bin/python" -I "$folder/pic/deploy/ci/job.py"'

.pic-engine-$[[ inputs.stack ]]:
  extends: .pic-$[[ inputs.stack ]]
  # Pulumi's own images have too old a Python, so the script downloads the CLI.
  image: python:3.15.3-trixie
  # Only for AWS_ROLE_ARN. It is valid as long as the job may run.
  id_tokens:
    PIC_ID_TOKEN: {aud: sts.amazonaws.com}

# Writes what the cluster contains to a file. pic-diff plans merge requests from it, without credentials.
pic-snapshot-$[[ inputs.stack ]]:
  extends: .pic-$[[ inputs.stack ]]
  rules:
    - {if: '"$[[ inputs.verb ]]" !~ /all|snapshot/', when: never}
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* snapshot\b/ || $PIC_JOB == "snapshot") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  environment:
    name: $[[ inputs.environment ]]-read
    action: access
  variables:
    PIC_INPUT_VERB: snapshot
  artifacts:
    # The file contains names of hosts and Services, but no Secrets and no foreign annotations.
    access: developer
    expire_in: 3 days
    paths: [snapshot.json]

# Reports what a merge request would change. It has no secrets and cannot reach the cluster. For a fork
# it runs only in the fork: in this project it would have the token of the member who started it.
pic-diff-$[[ inputs.stack ]]:
  extends: .pic-$[[ inputs.stack ]]
  rules:
    - {if: '"$[[ inputs.verb ]]" !~ /all|diff/', when: never}
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_PROJECT_ID == $CI_MERGE_REQUEST_SOURCE_PROJECT_ID
      changes:
        - "$[[ inputs.manifests ]]"
        - "$[[ inputs.manifests ]]/**/*"
        - "$[[ inputs.changes ]]"
        - "stacks/**/*"
        - "Pulumi.yaml"
        # pic itself, and its pipelines
        - "requirements.txt"
        - ".python-version"
        - "vendor/pic-*/**/*"
        - ".gitlab/pic/**/*"
        - ".gitlab-ci.yml"
        - "pic*.gitlab-ci.yml"
  variables:
    PIC_INPUT_VERB: diff
    PIC_INPUT_MANIFESTS: $[[ inputs.manifests ]]
    PIC_INPUT_NAMESPACE: $[[ inputs.namespace ]]
    PIC_INPUT_RENDER: $[[ inputs.render ]]
    PIC_INPUT_SUBSTITUTE: $[[ inputs.substitute ]]
    PIC_INPUT_SUBSTITUTE_FROM: $[[ inputs.substitute-from ]]
    PIC_INPUT_BASE: $[[ inputs.base ]]
    # The job needs the commit that the merge request branched from.
    GIT_DEPTH: "0"
    PIC_CACHE: $[[ inputs.cache ]]
  # A cache is an archive that the runner unpacks, so only the job without secrets uses one.
  cache:
    key: pic-$[[ inputs.commit ]]
    paths: [.pic-cache]
  artifacts:
    # Also after a refusal: the report says what the guard refused.
    when: always
    expose_as: pic diff
    expire_in: 3 days
    paths: [comment.md]

# Posts the report of each open merge request as a comment, and later edits that comment. It runs code
# of the default branch only: a job of a merge request runs code of its author, who could read the token.
pic-comment-$[[ inputs.stack ]]:
  extends: .pic-$[[ inputs.stack ]]
  rules:
    - {if: '"$[[ inputs.verb ]]" !~ /all|comment/', when: never}
    - {if: '"$[[ inputs.comment ]]" != "true"', when: never}
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* comment\b/ || $PIC_JOB == "comment") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  environment:
    name: pic-comment
    action: access
  variables:
    PIC_INPUT_VERB: comment

# Deploys what the Ingresses ask for. Only this job may write to the cluster and to the state.
pic-up-$[[ inputs.stack ]]:
  extends: .pic-engine-$[[ inputs.stack ]]
  rules:
    - {if: '"$[[ inputs.verb ]]" !~ /all|up/', when: never}
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* up\b/ || $PIC_JOB == "up") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      changes: ["$[[ inputs.manifests ]]", "$[[ inputs.manifests ]]/**/*", "$[[ inputs.changes ]]", "stacks/**/*"]
    # To let refused changes through, set the project's CI/CD variable PIC_ACKNOWLEDGE and run a pipeline by hand.
    - if: $CI_PIPELINE_SOURCE == "web" && $PIC_ACKNOWLEDGE && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # One run at a time: a second one waits.
  resource_group: pic-up-$[[ inputs.stack ]]
  timeout: 1h
  environment:
    name: $[[ inputs.environment ]]-write
  variables:
    PIC_INPUT_VERB: up
    PIC_INPUT_ACKNOWLEDGE: $[[ inputs.acknowledge ]]
    PIC_INPUT_CHECK_PROTECTION: $[[ inputs.check-protection ]]
  artifacts:
    when: always
    access: developer
    expire_in: 2 weeks
    paths: [report.json, pic-summary.md]
    # The page of the pipeline lists each refused or unprotected host as a failed test.
    reports: {junit: pic-refused.xml}

# Raises an alarm if deployed objects were changed by hand. Exit code 7 fails the pipeline, and GitLab
# notifies the owner of the schedule.
pic-drift-$[[ inputs.stack ]]:
  extends: .pic-engine-$[[ inputs.stack ]]
  rules:
    - {if: '"$[[ inputs.verb ]]" !~ /all|drift/', when: never}
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* drift\b/ || $PIC_JOB == "drift") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  environment:
    name: $[[ inputs.environment ]]-read
    action: access
  variables:
    PIC_INPUT_VERB: drift
