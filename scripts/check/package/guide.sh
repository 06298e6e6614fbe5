# shellcheck shell=bash
# ./dev check package guide: runs the commands from docs/guides/install.md in a minimal Debian
# container. A network namespace simulates the internet, with test clients and with Pebble in place
# of Let's Encrypt.
. "$root/scripts/check/package/machine.sh"
. "$root/scripts/check/package/visitors.sh"

internet="caucus-internet-$$"
server_address=192.0.2.1 ca_address=192.0.2.2 guesser_address=192.0.2.3
site=https://chat.example
echo "$server_address chat.example" >"$work/hosts"
in_internet=(ip netns exec "$internet" sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$work/hosts"
  env "NODE_EXTRA_CA_CERTS=$work/issuer.pem" "CURL_CA_BUNDLE=$work/issuer.pem" no_proxy='*')

connect_machine() {
  ip netns add "$internet"
  ip -n "$internet" -batch - <<TEXT
link add wire type veth peer name wire netns $machine_init
address add $ca_address/24 dev wire
address add $guesser_address/24 dev wire
link set wire up
link set lo up
TEXT
  in_machine_network ip address add "$server_address/24" dev wire
  in_machine_network ip link set wire up
}

start_pebble() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
    -addext "subjectAltName=IP:$ca_address" -keyout "$work/pebble.key" -out "$work/pebble.pem" 2>/dev/null
  cat >"$work/pebble.json" <<TEXT
{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
            "certificate": "$work/pebble.pem", "privateKey": "$work/pebble.key"}}
TEXT
  "${in_internet[@]}" PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 \
    pebble -config "$work/pebble.json" >"$work/pebble.log" 2>&1 &
  pebble_pid=$!
  wait_until "${in_internet[@]}" curl -fsS --cacert "$work/pebble.pem" -o "$work/issuer.pem" \
    "https://$ca_address:15000/roots/0"
}

# Wraps the guide's Caddyfile to use Pebble, so that the guide's commands run unmodified.
point_caddy_to_pebble() {
  cp "$work/pebble.pem" "$machine/opt/"
  cat >"$machine/opt/Caddyfile" <<TEXT
{
  acme_ca https://$ca_address:14000/dir
  acme_ca_root /opt/pebble.pem
}
import /etc/caddy/Caddyfile
TEXT
  install -D -m 644 /dev/stdin "$machine/etc/systemd/system/caddy.service.d/pebble.conf" <<TEXT
[Service]
ExecStart=
ExecStart=/usr/bin/caddy run --config /opt/Caddyfile
TEXT
}

add_operator() {
  in_machine apt-get -qq install sudo >/dev/null
  in_machine useradd --create-home anna
  printf '%s\n' 'anna ALL=NOPASSWD: ALL' 'Defaults !fqdn' >"$machine/etc/sudoers.d/anna"
  cp "$deb" "$machine/home/anna/"
  # The container is offline, so let `apt update` fail fast and keep its existing lists.
  echo 'Acquire::Retries "0";' >"$machine/etc/apt/apt.conf.d/99no-retries"
}

stop_all() {
  [ -z "${pebble_pid:-}" ] || kill "$pebble_pid" || true
  pebble_pid=
  ip netns delete "$internet" || true
  stop_machine
}

five_commands_print_the_setup_link() {
  local commands command output
  mapfile -t commands < <(awk '/^```/ { fences++; next } fences == 1' "$root/docs/guides/install.md")
  [ "${#commands[@]}" = 5 ] || fail "the guide has ${#commands[@]} commands"
  for command in "${commands[@]}"; do
    output=$(in_machine timeout 300 runuser --login anna --shell /bin/bash --command "$command" 2>&1 </dev/null) \
      || fail "'$command' failed: $output"
  done
  link="$output"
  [[ "$link" == "$site/#setup="* ]] || fail "the last command printed: $link"
}

users_chat_over_https() {
  wait_until "${in_internet[@]}" curl -fsS "$site/readyz"
  expect_output "^$site/\$" "${in_internet[@]}" curl -sS -w '%{redirect_url}' http://chat.example
  "${in_internet[@]}" "${visit[@]}" first "$link"
  "${in_internet[@]}" "${visit[@]}" again "$site"
  expect_output "$site/#reset=" in_machine caucus admin reset-link bob
}

the_metrics_are_not_public() {
  expect_error 401 "${in_internet[@]}" curl -fsS "$site/metrics"
}

rate_limits_apply_per_client_ip() {
  local guess=("${in_internet[@]}" curl -sS -w ' status=%{http_code}\n')
  expect_output status=429 "${guess[@]}" --interface "$guesser_address" \
    -H 'X-Forwarded-For: 127.0.0.1' "$site/api/v1/invites/guess[1-150]"
  [[ "$("${guess[@]}" "$site/api/v1/invites/guess[1-20]")" != *status=429* ]] \
    || fail "one client exhausted another client's rate limit"
}

for suite in $(list_suites); do
  say "testing the installation guide on $suite"
  boot_machine "$suite" caddy sudo
  trap 'show_machine_logs; stop_all' EXIT
  connect_machine
  start_pebble
  point_caddy_to_pebble
  add_operator
  run_test five_commands_print_the_setup_link
  run_test users_chat_over_https
  run_test the_metrics_are_not_public
  run_test rate_limits_apply_per_client_ip
  stop_all
done
