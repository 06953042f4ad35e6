# Shows what a merge request would expose. See pic help review-a-pull-request.
.pic-review-__NAME__:
  stage: __STAGE__ # One of the stages of your project.
  image: python:3.15.3-trixie
  inherit: {default: [tags]}
  needs: []
  timeout: 10m
  before_script: # With -I, Python imports nothing from the merge request.
    - venv=$(mktemp -d) && python3 -I -m venv "$venv" && PATH="$venv/bin:$PATH"
    - pip install -q --no-deps "__PIC__"
    - pip install -q --no-compile --require-hashes -r "$venv"/lib/*/site-packages/pic_files/requirements.txt

# The merge request links to the report. This job posts no comment, because a branch could read its token.
pic-diff-__NAME__:
  extends: .pic-review-__NAME__
  rules: # For a fork, the job runs only in the fork.
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_PROJECT_ID == $CI_MERGE_REQUEST_SOURCE_PROJECT_ID
  variables: {GIT_DEPTH: "0"}
  script:
    - rm -f comment.md
    - pic diff --offline --stack=__NAME__ --base "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
      --manifests . --namespace default --output markdown --out comment.md
    - cat comment.md
  artifacts: {when: always, expose_as: pic review, paths: [comment.md]}

# Optional: a schedule called "pic comment" posts the reports, with the protected variable PIC_COMMENT_TOKEN.
pic-comment-__NAME__:
  extends: .pic-review-__NAME__
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && ($CI_PIPELINE_SCHEDULE_DESCRIPTION =~ /^pic\b.* comment\b/ || $PIC_JOB == "comment") && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  environment: {name: pic-comment, action: access}
  script:
    - pic comment --stack=__NAME__
