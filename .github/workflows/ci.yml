# Runs .ci/run on every change. For a version tag, also publishes the packages, the image and the
# documentation site (docs/internals/releasing.md).
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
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
    outputs:
      # The tag of the highest version that is not a pre-release.
      latest: ${{ steps.tag.outputs.latest }}
    steps:
      # Install git before the checkout, because ./dev check needs a real repository.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git shellcheck
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          fetch-depth: ${{ github.ref_type == 'tag' && '0' || '1' }} # 0 fetches all tags
      - uses: ./.github/actions/prepare
        with:
          cache: quick
      - id: tag
        name: Check that the tag matches the version
        if: github.ref_type == 'tag'
        shell: bash
        run: |
          export root="$PWD"
          . scripts/lib.sh
          [ "$GITHUB_REF_NAME" = "v$(caucus_version)" ] || fail "the tag must be v$(caucus_version), as in CMakeLists.txt"
          [[ "$GITHUB_REF_NAME" != *-dev ]] || fail "a development version cannot be released"
          echo "latest=$(git tag --list 'v[0-9]*' --sort=version:refname | sed /-/d | tail -n 1)" >>"$GITHUB_OUTPUT"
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
      - if: github.ref_type == 'tag'
        uses: actions/upload-pages-artifact@v3
        with:
          path: build/docs

  # Only the following jobs have write permissions. They run no code from the repository or its
  # dependencies. A tag with a hyphen, such as v1.1.0-rc.1, is a pre-release.
  release:
    if: github.ref_type == 'tag'
    needs: ci
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Create the release with its packages
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          # GitHub would rename a pre-release's .deb, because its name contains a tilde.
          for file in *; do [[ "$file" != *~* ]] || mv "$file" "${file/\~/.}"; done
          sed -i 's/~/./' SHA256SUMS
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Caucus ${GITHUB_REF_NAME#v}" --prerelease="$IS_PRERELEASE" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."

  image:
    needs: [ci, release]
    runs-on: ubuntu-latest
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Push the image
        env:
          TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.IMAGE_REGISTRY }}
          IS_LATEST: ${{ needs.ci.outputs.latest == github.ref_name }}
        run: |
          : "${REGISTRY:?set the repository variable IMAGE_REGISTRY}"
          version="${GITHUB_REF_NAME#v}" name="$REGISTRY/${GITHUB_REPOSITORY,,}"
          docker load --input caucus-*-image-*.tar
          docker tag "localhost/caucus:$version" "$name:$version"
          [ "$IS_LATEST" = false ] || docker tag "$name:$version" "$name:latest"
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push --all-tags "$name"

  site:
    if: needs.ci.outputs.latest == github.ref_name
    needs: [ci, release]
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4
