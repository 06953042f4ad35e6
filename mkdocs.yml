# `make docs-site` builds the site. dev/docs_site.py first copies the pages into docs_dir.
site_name: pic
docs_dir: .toolchain/site
use_directory_urls: false
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.tabs, navigation.sections, navigation.footer, search.highlight, toc.integrate]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
extra_css: [site.css]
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
  - Tutorials:
      - tutorial.md
      - tutorial-operator.md
  - Guides:
      - Common tasks:
          - expose-an-application.md
          - add-a-login.md
          - add-a-password.md
          - open-a-port.md
          - review-a-pull-request.md
          - approve-a-held-change.md
          - take-over-a-host.md
          - keep-your-ingress-controller.md
      - Running pic:
          - pulumi-up.md
          - install-with-helm.md
          - deploying.md
          - pulumi-operator.md
          - run-on-a-schedule.md
          - pipelines.md
          - component.md
          - monitoring.md
          - troubleshooting.md
      - Other sources and targets:
          - gateway-api.md
          - pihole.md
      - Moving to pic:
          - migrating.md
          - moving-from-another-controller.md
  - Reference:
      - annotations.md
      - settings.md
      - commands.md
      - notices.md
      - access.md
      - ports.md
      - reviewing.md
      - pangolin-api.md
      - operator.md
      - capabilities.md
      - permissions.md
      - limits.md
      - compatibility.md
      - performance.md
      - tested.md
      - httproute-reference.md
      - httproute-conformance.md
      - changelog.md
  - Explanation:
      - concepts.md
      - ways-to-run.md
      - safety.md
      - state.md
      - architecture.md
  - Contributing: contributing.md
