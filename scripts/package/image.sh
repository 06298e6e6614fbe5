# shellcheck shell=bash
# ./dev package image: see the Dockerfile. Needs no daemon and no registry.

[ -f "$tarball" ] || fail "the image is made from the tarball; run ./dev package tarball"
mkdir -p "$work"/unpacked/{empty,tarball}
tar -xf "$tarball" -C "$work/unpacked/tarball"

# A store of its own leaves the user's images alone. vfs works on any file system.
podman=(podman --root "$work/store" --runroot "$work/run" --tmpdir "$work/podman"
  --storage-driver vfs --events-backend none --cgroup-manager cgroupfs --log-level error)
names=("localhost/caucus:$version" localhost/caucus:latest)
"${podman[@]}" build --quiet --format docker --layers=false --isolation chroot \
  --timestamp "$SOURCE_DATE_EPOCH" --label "org.opencontainers.image.version=$version" \
  "${names[@]/#/--tag=}" --build-context "unpacked=$work/unpacked" \
  --file "$root/Dockerfile" "$work/unpacked" >/dev/null
# Not compressed: the podman of Debian 12 fails to load it with gzip, and is slow with xz.
"${podman[@]}" save --quiet "${names[@]}" >"$image"
# Without root rights, only podman can remove the files of the image's user.
"${podman[@]}" rmi --all >/dev/null
cp "$root"/deploy/packaging/image/compose*.yaml "$packages/"
