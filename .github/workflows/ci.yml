# Runs .ci/run on every change, and before a release.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Privileges are needed for tests that create network namespaces.
      options: --privileged --init
    steps:
      # Install git before the checkout, because ./dev check needs a real repository.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # ./dev check new compares with release 1.2.0
      - uses: ./.github/actions/prepare
        with:
          cache: quick
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs
          path: |
            build/*/*.log
            build/*/Testing/Temporary/LastTest.log
      - if: github.ref_type == 'tag'
        uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: build/docs
