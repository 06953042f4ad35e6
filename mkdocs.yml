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
# decisions.md lists them.
not_in_nav: /adr/
nav:
  - Home: index.md
  - tutorial.md
  - How-to guides:
      - deploying.md
      - helm.md
      - pipelines.md
      - pipeline-secrets.md
      - runners.md
      - reviewing.md
      - operating.md
      - troubleshooting.md
      - monitoring.md
      - pangolin-api.md
      - access.md
      - gateway-api.md
      - route-kept-out.md
      - pihole.md
      - page.md
      - admission.md
      - argo-cd-and-flux.md
      - backends.md
      - lost-state.md
      - large-stacks.md
  - Migrating:
      - moving-from-another-controller.md
      - adoption.md
      - migration-to-pangolin-api.md
      - ingress-to-gateway-api.md
      - moving-a-stack.md
  - Reference:
      - annotations.md
      - settings.md
      - notices.md
      - permissions.md
      - capabilities.md
      - logs.md
      - compatibility.md
      - httproute-reference.md
      - httproute-conformance.md
      - changelog.md
  - Explanation:
      - promises.md
      - limits.md
      - architecture.md
      - performance.md
      - decisions.md
      - contributing.md
      - releasing.md
