# A watcher for Pangolin and Pi-hole.
pihole:
  enabled: true
