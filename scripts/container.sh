# shellcheck shell=bash
# Reruns ./dev run, test or caucus in a container, on systems that cannot build Caucus natively.
# This file must work on macOS (bash 3.2, BSD tools). Source lib.sh first.

# The volume for the container's home directory, which holds the node's data and the caches.
home_volume=caucus-dev
container_home=/var/lib/dev
# Labels the containers that ./dev run starts from this checkout.
node_label="caucus-dev-run=$root"

# Prints the first of Podman and Docker that works.
find_engine() {
  local engine
  for engine in ${DEV_ENGINE:-podman docker}; do
    if "$engine" info >/dev/null 2>&1; then
      echo "$engine"
      return
    fi
  done
  fail "no working container engine found. Install Podman or Docker and start it, so that '${DEV_ENGINE:-docker} info' succeeds without sudo"
}

# Moves --listen and --data from `dev_arguments` to the variables `listen` and `data`.
take_node_options() {
  set -- "${dev_arguments[@]}"
  dev_arguments=()
  while [ $# != 0 ]; do
    case "$1" in
      --listen=* | --data=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" && continue ;;
      --listen) listen="${2:?--listen needs HOST:PORT}" && shift ;;
      --data) data="${2:?--data needs a directory}" && shift ;;
      *) dev_arguments+=("$1") ;;
    esac
    shift
  done
}

# Adds the node's port mapping and data directory to the container `options`.
add_node_options() {
  local listen="${CAUCUS_LISTEN:-127.0.0.1:8080}" data="${CAUCUS_DATA:-}" port
  take_node_options
  listen="${listen/#localhost:/127.0.0.1:}"
  port="${listen##*:}"
  [[ "$listen" == *:[1-9]* ]] || fail "in a container, --listen needs an address and a fixed port, such as 127.0.0.1:8080"
  options+=(--publish "$listen:$port" --env "CAUCUS_LISTEN=0.0.0.0:$port"
    --env "CAUCUS_CLIENT_URL=${CAUCUS_CLIENT_URL:-http://${listen/#0.0.0.0:/127.0.0.1:}}")
  # The engine hides the client's address, so only a port on loopback proves that a request is local.
  case "$listen" in
    127.* | '[::1]'*) options+=(--env "CAUCUS_LOCAL_REGISTRATION=${CAUCUS_LOCAL_REGISTRATION-0.0.0.0/0}") ;;
    *) options+=(--env CAUCUS_LOCAL_REGISTRATION=) ;;
  esac
  # Use a read-only root, so that options such as --backup-to cannot write to ephemeral storage.
  options+=(--read-only --label "$node_label")
  if [ -n "$data" ]; then
    (umask 077 && mkdir -p "$data")
    data="$(cd "$data" && pwd)"
    options+=(--volume "$data:$data")
  else
    data="$container_home/.local/share/caucus"
    say "the node's data is stored in the volume $home_volume"
  fi
  options+=(--env "CAUCUS_DATA=$data") # also used by ./dev caucus
}

# The container's startup script. It runs as root, and then switches to the owner of build/, so that
# new files belong to the host user under any UID mapping. install.sh runs again for the tools kept
# in the cache volume. `find` replaces `chown -R`, which would fail if a running RocksDB deleted a
# file.
# shellcheck disable=SC2016 # the container's shell expands these
container_start='
  root="$1" words="$2" && shift 2
  user=$(stat -c %u "$root/build") group=$(stat -c %g "$root/build")
  [ -z "$words" ] || "$root/scripts/deps/install.sh" $words
  [ "$user" = 0 ] || find "$HOME" -ignore_readdir_race -uid 0 -exec chown -h "$user:$group" {} +
  exec setpriv --reuid "$user" --regid "$group" --clear-groups "$root/dev" "$@"'

# Runs ./dev caucus in the container of ./dev run, where the node's port and data directory are
# accessible. Descriptors 3 and 4 are the user's stdin and stdout (see caucus.sh).
join_node_container() {
  local container
  container=$("$engine" ps --quiet --filter "label=$node_label" | sed -n 1p)
  [ -n "$container" ] || fail "on this system, ./dev caucus runs inside the node's container; start ./dev run first"
  [ ! -t 3 ] || [ ! -t 4 ] || options+=(--tty)
  exec "$engine" exec --interactive "${options[@]}" "$container" \
    bash -ec "$container_start" bash "$root" "" "${dev_arguments[@]}" <&3 >&4
}

# Re-executes ./dev in a container. Returns only if the command does not support containers.
# Usage: continue_in_container [INSTALL_SH_ARGUMENT]...
continue_in_container() {
  case "$command" in run | test | caucus) ;; *) return 0 ;; esac
  local engine name directory="$root" build="$root/build/container" options image
  engine=$(find_engine)
  image="localhost/caucus-dev:$(cksum <<<"${DEV_BASE_IMAGE:-} $*" | cut -d' ' -f1)"
  case "$PWD" in "$root"/*) directory="$PWD" ;; esac
  options=(--workdir "$directory")
  # Pass variables by name only, because other users can read command lines.
  for name in "${!CAUCUS_@}"; do options+=(--env "$name"); done
  [ "$command" != caucus ] || join_node_container
  # Mount the checkout at the same path, so that file arguments stay valid. Disable SELinux
  # labelling, which would require relabelling the whole checkout.
  options+=(--rm --init --security-opt label=disable
    --volume "$root:$root" --volume "$build:$root/build" --env "DEV_HOST_BUILD=$build"
    --volume "$home_volume:$container_home" --env "HOME=$container_home" --volume /tmp)
  [ ! -t 0 ] || [ ! -t 1 ] || options+=(--interactive --tty)
  [ "$command" != run ] || add_node_options
  say "preparing a container with $engine; the first run takes several minutes"
  with_progress "$build/image.log" "$engine" build --target tools --tag "$image" \
    ${DEV_BASE_IMAGE:+--build-arg "BASE_IMAGE=$DEV_BASE_IMAGE"} --build-arg "MORE_TOOLS=$*" "$root" \
    || fail "$engine cannot build the container's image; the errors are above"
  exec "$engine" run "${options[@]}" "$image" \
    bash -ec "$container_start" bash "$root" "$*" "${dev_arguments[@]}"
}
