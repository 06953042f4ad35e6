# Two watchers. One acts, the other is on standby.
watch:
  replicas: 2
