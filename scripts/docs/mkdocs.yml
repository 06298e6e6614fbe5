# Configuration of ./dev docs. hooks.py supplies the pages and the navigation.
site_name: Caucus
site_description: A self-hosted chat server in one binary
docs_dir: ../../docs
site_dir: ../../build/docs
hooks: [hooks.py]
# Keeps the relative paths in raw HTML, such as <img>, the same as on GitHub.
use_directory_urls: false

theme:
  name: material
  font: false # no requests to third parties
  features: [content.code.copy, navigation.sections, navigation.tabs, search.highlight]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }

markdown_extensions:
  - pymdownx.superfences
  - mdx_truly_sane_lists # nests lists at two spaces, as GitHub does
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # GitHub's anchors

# ./dev docs treats warnings as errors.
validation:
  links: { not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn }
  nav: { omitted_files: ignore }
