# Runs .ci/run on every change. For a tag, also builds the packages and uploads them as a workflow
# artifact. Nothing is published.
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
      # Privileges are needed for tests that create network namespaces, and for Podman.
      options: --privileged --init
    steps:
      # Install git before the checkout, because ./dev check needs a real repository.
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
