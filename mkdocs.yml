# `make docs-site` builds the site. dev/docs_site.py first copies the pages into docs_dir.
site_name: pic
docs_dir: .toolchain/site
use_directory_urls: false
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors that GitHub makes.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
nav:
  - Home: index.md
  - Start:
      - tutorial.md
      - concepts.md
      - safety.md
  - Targets:
      - operator.md
      - pangolin-api.md
      - pihole.md
      - capabilities.md
  - Guides:
      - access.md
      - ports.md
      - gateway-api.md
      - component.md
      - deploying.md
      - pipelines.md
      - reviewing.md
      - state.md
      - monitoring.md
      - troubleshooting.md
      - migrating.md
      - moving-from-another-controller.md
  - Reference:
      - commands.md
      - settings.md
      - annotations.md
      - notices.md
      - permissions.md
      - limits.md
      - performance.md
      - compatibility.md
      - httproute-reference.md
      - httproute-conformance.md
      - changelog.md
  - Development:
      - architecture.md
      - contributing.md
