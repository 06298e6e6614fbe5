# Publishes the packages, the image and the documentation site for a version tag
# (docs/internals/releasing.md). A tag with a hyphen, such as v1.1.0-rc.1, is a pre-release.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tag:
    runs-on: ubuntu-latest
    outputs:
      # The tag of the highest version that is not a pre-release.
      latest: ${{ steps.tag.outputs.latest }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # fetches all tags
      - id: tag
        name: Check that the tag matches the version
        run: |
          export root="$PWD"
          . scripts/lib.sh
          [ "$GITHUB_REF_NAME" = "v$(caucus_version)" ] || fail "the tag must be v$(caucus_version), as in CMakeLists.txt"
          [[ "$GITHUB_REF_NAME" != *-dev ]] || fail "a development version cannot be released"
          echo "latest=$(git tag --list 'v[0-9]*' --sort=version:refname | sed /-/d | tail -n 1)" >>"$GITHUB_OUTPUT"
      - name: Check the web client's libraries for known vulnerabilities
        run: npm audit --prefix web --omit=dev

  ci:
    needs: tag
    uses: ./.github/workflows/ci.yml

  # Uses no cache, so that nothing from another run can get into a release.
  packages:
    needs: tag
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04, steps: deb tarball image clients }
          - { arch: arm64, runner: ubuntu-24.04-arm, steps: deb tarball image }
    runs-on: ${{ matrix.runner }}
    container:
      # A .deb that is built on Debian 12 also installs on 13.
      image: debian:12
      # Privileges are needed for Podman.
      options: --privileged --init
    steps:
      # Packaging fails if a library that it bundles has a pending update.
      - run: apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: ./dev package ${{ matrix.steps }}
      # Upload first, so that the tools of the checks cannot change the packages.
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages-${{ matrix.arch }}
          path: build/packages
          if-no-files-found: error
          overwrite: true
      - run: ./dev check package tarball lint sbom
      # The job `ci` runs only on x86-64.
      - if: matrix.arch == 'arm64'
        run: ./dev test unit

  # Only the following jobs have write permissions. They run no code from the repository or its
  # dependencies.
  release:
    needs: [ci, packages]
    runs-on: ubuntu-latest
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: packages-*
      - name: Merge the packages of both architectures
        run: |
          mkdir files
          for dir in packages-*; do
            (cd "$dir" && sha256sum --check SHA256SUMS && rm SHA256SUMS && mv -- * ../files)
          done
          cd files
          # GitHub would rename a pre-release's .deb, because its name contains a tilde.
          for file in *; do [[ "$file" != *~* ]] || mv "$file" "${file/\~/.}"; done
          sha256sum -- * >../SHA256SUMS
          mv ../SHA256SUMS .
      # The provenance covers the SBOMs too.
      - name: Sign the build provenance
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: files/*
      - name: Create the release with its packages
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          gh release create "$GITHUB_REF_NAME" files/* --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "Caucus ${GITHUB_REF_NAME#v}" --prerelease="$IS_PRERELEASE" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."

  image:
    needs: [tag, release]
    runs-on: ubuntu-latest
    permissions:
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: packages-*
      - id: push
        name: Push one image for both architectures
        env:
          TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.IMAGE_REGISTRY }}
          IS_LATEST: ${{ needs.tag.outputs.latest == github.ref_name }}
        run: |
          : "${REGISTRY:?set the repository variable IMAGE_REGISTRY}"
          version="${GITHUB_REF_NAME#v}" name="$REGISTRY/${GITHUB_REPOSITORY,,}"
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          images=()
          for dir in packages-*; do
            images+=("$name:$version-${dir#packages-}")
            docker load --input "$dir"/caucus-*-image-*.tar
            docker tag "localhost/caucus:$version" "${images[-1]}"
            docker push "${images[-1]}"
          done
          tags=(--tag "$name:$version")
          [ "$IS_LATEST" = false ] || tags+=(--tag "$name:latest")
          docker buildx imagetools create "${tags[@]}" "${images[@]}"
          digest=$(docker buildx imagetools inspect "$name:$version" --format '{{json .Manifest}}' | jq -r .digest)
          printf 'name=%s\ndigest=%s\n' "$name" "$digest" >>"$GITHUB_OUTPUT"
      - name: Sign the build provenance
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
          create-storage-record: false

  site:
    if: needs.tag.outputs.latest == github.ref_name
    needs: [tag, release]
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
