# Runs .ci/run for each change. For a tag it also builds the packages, and keeps
# them as an artifact of the run. It publishes nothing.
name: CI

on:
  push:
    branches: [main]
    tags: ["*"]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    container:
      # A .deb that is built on Debian 12 also installs on 13.
      image: debian:12
      # Some tests make network namespaces, and Podman builds the image.
      options: --privileged --init
    steps:
      # Without git, the checkout is no repository, and ./dev check needs one.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git shellcheck
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: quick
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            build/*/*.log
            build/*/Testing/Temporary/LastTest.log
      - if: github.ref_type == 'tag'
        run: ./dev package
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages
          if-no-files-found: error
