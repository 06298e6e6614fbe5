# shellcheck shell=bash
# Repeats ./dev run, test or caucus in a container, for a system that cannot build
# Caucus. This file must run on macOS: bash 3.2, BSD tools. Source lib.sh first.

# A volume for the container's home folder: the node's data, and the caches.
home_volume=caucus-dev
container_home=/var/lib/dev
# Marks the containers in which this tree runs a node.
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
  fail "found no container engine that works. Install Podman or Docker and start it, so that '${DEV_ENGINE:-docker} info' succeeds without sudo"
}

# Moves --listen and --data from `dev_arguments` to the variables `listen` and `data`.
take_node_options() {
  set -- "${dev_arguments[@]}"
  dev_arguments=()
  while [ $# != 0 ]; do
    case "$1" in
      --listen=* | --data=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" && continue ;;
      --listen) listen="${2:?--listen needs HOST:PORT}" && shift ;;
      --data) data="${2:?--data needs a folder}" && shift ;;
      *) dev_arguments+=("$1") ;;
    esac
    shift
  done
}

# Adds to `options` what a node needs: its port, and its data folder.
add_node_options() {
  local listen="${CAUCUS_LISTEN:-127.0.0.1:8080}" data="${CAUCUS_DATA:-}" port
  take_node_options
  listen="${listen/#localhost:/127.0.0.1:}"
  port="${listen##*:}"
  [[ "$listen" == *:[1-9]* ]] || fail "in a container, --listen needs an address and a fixed port, such as 127.0.0.1:8080"
  options+=(--publish "$listen:$port" --env "CAUCUS_LISTEN=0.0.0.0:$port"
    --env "CAUCUS_CLIENT_URL=${CAUCUS_CLIENT_URL:-http://${listen/#0.0.0.0:/127.0.0.1:}}")
  # Otherwise an option such as --backup-to could name a folder that ends with the container.
  options+=(--read-only --label "$node_label")
  if [ -n "$data" ]; then
    (umask 077 && mkdir -p "$data")
    data="$(cd "$data" && pwd)"
    options+=(--volume "$data:$data")
  else
    data="$container_home/.local/share/caucus"
    say "the node keeps its data in the volume $home_volume"
  fi
  options+=(--env "CAUCUS_DATA=$data") # also for ./dev caucus
}

# Runs in the container, as its root. The owner of build/ then takes over, so that
# new files belong to the user, however the engine maps user ids. install.sh ran
# for the image, and runs again for the tools that live in the cache. Beside a running
# node, chown -R would fail on a file that RocksDB has just removed.
# shellcheck disable=SC2016 # the container's shell expands these
container_start='
  root="$1" words="$2" && shift 2
  user=$(stat -c %u "$root/build") group=$(stat -c %g "$root/build")
  [ -z "$words" ] || "$root/scripts/deps/install.sh" $words
  [ "$user" = 0 ] || find "$HOME" -ignore_readdir_race -uid 0 -exec chown -h "$user:$group" {} +
  exec setpriv --reuid "$user" --regid "$group" --clear-groups "$root/dev" "$@"'

# Runs ./dev caucus beside the node of ./dev run, where it finds the node's port
# and folder. Descriptors 3 and 4 are the user's input and output: see caucus.sh.
join_node_container() {
  local container
  container=$("$engine" ps --quiet --filter "label=$node_label" | sed -n 1p)
  [ -n "$container" ] || fail "on this system, ./dev caucus works in the container of ./dev run; start that first"
  [ ! -t 3 ] || [ ! -t 4 ] || options+=(--tty)
  exec "$engine" exec --interactive "${options[@]}" "$container" \
    bash -ec "$container_start" bash "$root" "" "${dev_arguments[@]}" <&3 >&4
}

# Replaces this process. Returns only if the command of ./dev cannot use a container.
# Usage: continue_in_container [words for install.sh]...
continue_in_container() {
  case "$command" in run | test | caucus) ;; *) return 0 ;; esac
  local engine name folder="$root" build="$root/build/container" options image
  engine=$(find_engine)
  image="localhost/caucus-dev:$(cksum <<<"${DEV_BASE_IMAGE:-} $*" | cut -d' ' -f1)"
  case "$PWD" in "$root"/*) folder="$PWD" ;; esac
  options=(--workdir "$folder")
  # Without the values, because other users can read a command line.
  for name in "${!CAUCUS_@}"; do options+=(--env "$name"); done
  [ "$command" != caucus ] || join_node_container
  # The tree has the same path inside, so that arguments can name its files. With
  # SELinux, the container could not read it unless we relabelled all of it.
  options+=(--rm --init --security-opt label=disable
    --volume "$root:$root" --volume "$build:$root/build" --env "DEV_HOST_BUILD=$build"
    --volume "$home_volume:$container_home" --env "HOME=$container_home" --volume /tmp)
  [ ! -t 0 ] || [ ! -t 1 ] || options+=(--interactive --tty)
  [ "$command" != run ] || add_node_options
  say "preparing a container with $engine; the first time takes some minutes"
  with_progress "$build/image.log" "$engine" build --target tools --tag "$image" \
    ${DEV_BASE_IMAGE:+--build-arg "BASE_IMAGE=$DEV_BASE_IMAGE"} --build-arg "MORE_TOOLS=$*" "$root" \
    || fail "$engine cannot build the container's image; the errors are above"
  exec "$engine" run "${options[@]}" "$image" \
    bash -ec "$container_start" bash "$root" "$*" "${dev_arguments[@]}"
}
