# pic on GitLab. Include this file and create pipeline schedules on the default branch. Each schedule
# needs the variable PIC_JOB with the value up, drift, snapshot or comment.
#
#   include:
#     - local: pic.gitlab-ci.yml
#
# Store the secrets as protected CI/CD variables of an environment, so that merge requests cannot read
# them:
#   pic-write    KUBECONFIG (type File), PULUMI_BACKEND_URL, PULUMI_CONFIG_PASSPHRASE
#   pic-read     the same, with a read-only kubeconfig
#   pic-comment  PIC_COMMENT_TOKEN: a project access token, role Reporter, scope api
# For acknowledgements by label or comment, pic-write needs the same PIC_COMMENT_TOKEN.
include:
  - remote: https://raw.githubusercontent.com/pangolin-ingress-controller/pic/0000000000000000000000000000000000000000/templates/pic.yml
    inputs:
      repository: https://github.com/pangolin-ingress-controller/pic
      commit: "0000000000000000000000000000000000000000" # a commit of pic
      stack: prod
      manifests: deploy
      namespace: default # of the objects that name none
