# shellcheck shell=bash
# ./dev check package clients: installs both SDKs in empty projects, and runs them against a node.
. "$root/scripts/check/package/visitors.sh"

the_npm_package_chats() {
  cmp "$root/LICENSE" "$project/node_modules/caucus-chat/LICENSE"
  "${visit[@]}" first "$link"
  "${visit[@]}" again "$url"
}

the_wheel_chats() {
  python3 -m venv "$work/venv"
  "$work/venv/bin/pip" install --quiet --disable-pip-version-check --no-compile "$wheel"
  expect_output 'LICENSE.*py\.typed' "$work/venv/bin/pip" show --files caucus-chat
  timeout 120 "$work/venv/bin/python" -I "$root/tests/package/visit.py" "$url"
}

"$programs/caucusd" --data "$work/clients-data" --listen 127.0.0.1:0 --registration invite \
  2>"$work/clients.log" &
node_pid=$!
trap 'kill "$node_pid"; wait' EXIT
wait_until grep '#setup=' "$work/clients.log"
link=$(grep -o 'http\S*#setup=\S*' "$work/clients.log")
url="${link%/#*}"
run_test the_npm_package_chats
run_test the_wheel_chats
