# shellcheck shell=bash
# ./dev package image: builds the container image from the Dockerfile. Needs no daemon and no registry.

[ -f "$tarball" ] || fail "the image is made from the tarball; run ./dev package tarball"
"$root/scripts/deps/install.sh" image
mkdir -p "$work"/unpacked/{empty,tarball}
tar -xf "$tarball" -C "$work/unpacked/tarball"

# Use a private image store, so that the user's images are untouched. vfs works on any file system.
podman=(podman --root "$work/store" --runroot "$work/run" --tmpdir "$work/podman"
  --storage-driver vfs --events-backend none --cgroup-manager cgroupfs --log-level error)
names=("localhost/caucus:$version" localhost/caucus:latest)
"${podman[@]}" build --quiet --format docker --layers=false --isolation chroot \
  --timestamp "$SOURCE_DATE_EPOCH" --label "org.opencontainers.image.version=$version" \
  "${names[@]/#/--tag=}" --build-context "unpacked=$work/unpacked" \
  --file "$root/Dockerfile" "$work/unpacked" >/dev/null
# Leave the image uncompressed: Debian 12's Podman fails to load it with gzip, and is slow with xz.
"${podman[@]}" save --quiet "${names[@]}" >"$image"
# In rootless mode, only Podman can delete files owned by the image's user.
"${podman[@]}" rmi --all >/dev/null
cp "$root"/deploy/packaging/image/compose*.yaml "$packages/"
