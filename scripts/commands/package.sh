# shellcheck shell=bash
# ./dev package [STEP]...: builds the release artifacts in build/packages. Each step is a file in
# scripts/package/. Set CAUCUSD to use a prebuilt binary.

. "$root/scripts/package/common.sh"
choose_steps "deb tarball image clients" "$@"
prepare_packaging
[ $# != 0 ] || rm -rf "$packages"
mkdir -p "$packages"
SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(git_here log -1 --format=%ct)}"
export SOURCE_DATE_EPOCH

for step in "${steps[@]}"; do
  say "packaging: $step"
  # shellcheck source=/dev/null
  (. "$root/scripts/package/$step.sh")
done

cd "$packages" || exit
find . -type f ! -name SHA256SUMS -printf '%P\0' | sort -z | xargs -0 sha256sum >SHA256SUMS
say "the packages are in build/packages"
du --apparent-size --si -- *
