# shellcheck shell=bash
# ./dev package clients: builds the SDKs as an npm package and a Python wheel.

"$root/scripts/deps/install.sh" venv
# npm and hatchling include a LICENSE file if it is next to the package manifest.
for client in javascript python; do
  cp -r "$root/clients/$client" "$work/"
  cp "$root/LICENSE" "$work/$client/"
done
npm pack --loglevel=error --pack-destination "$packages" "$work/javascript" >/dev/null
python3 -m venv "$work/venv"
"$work/venv/bin/pip" wheel --quiet --disable-pip-version-check --no-deps \
  --wheel-dir "$packages" "$work/python"
