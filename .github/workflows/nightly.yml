# Runs the sanitizers, fuzzers, cross-browser and Keycloak tests, which are too slow for every change.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: asan-ubsan, command: test --sanitize all }
          - { name: tsan, command: check tsan }
          - { name: fuzz, command: check fuzz 300 }
          - { name: browsers, command: check browsers }
          - { name: keycloak, command: check keycloak }
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
      # Some tests create network namespaces.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.name }}
      # GCC 12's sanitizers crash at startup with more than 28 bits of address randomisation.
      - run: sysctl vm.mmap_rnd_bits=28
      - run: ./dev ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.name }}
          path: |
            build/*/*.log
            build/browsers
            build/*/Testing/Temporary/LastTest.log
