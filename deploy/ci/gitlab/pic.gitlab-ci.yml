# pic on GitLab. Include this file in .gitlab-ci.yml, and create pipeline schedules on the default branch,
# with the descriptions "pic snapshot", "pic comment", "pic up" and "pic drift".
#
# Your own jobs need the rules of `pic help pipelines`. A job without rules is missing from the pipeline of a
# merge request, so its failure does not stop the merge. It also runs in each of these schedules.
#
# Store the secrets as protected CI/CD variables of an environment, so that merge requests cannot read
# them. Leave out what your backend and your targets do not need.
#   pic-write:
#     KUBECONFIG (type File), PIC_COMMENT_TOKEN
#     the backend: PULUMI_BACKEND_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or AWS_ROLE_ARN,
#       PGPASSWORD, PULUMI_ACCESS_TOKEN, PULUMI_CONFIG_PASSPHRASE
#     the targets: PANGOLIN_API_KEY, PANGOLIN_PROXY, PIHOLE_PASSWORD or PIHOLE_API_TOKEN
#   pic-read:
#     the same without PIC_COMMENT_TOKEN, and with credentials that only read
#   pic-comment:
#     PIC_COMMENT_TOKEN, the access token of an account with the role Reporter, scope api
include:
  - local: .gitlab/pic/templates/pic.yml
    inputs:
      stack: "prod"
      stage: deploy # one of the stages of your project
      manifests: deploy
      namespace: default # of the objects that name none
      check-protection: "true" # the job up reads every host in full
