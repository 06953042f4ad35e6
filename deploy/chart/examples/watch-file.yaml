# One watcher that keeps its state in a volume.
state:
  volume:
    enabled: true
