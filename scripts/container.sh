# shellcheck shell=bash
# Repeats ./dev run or ./dev test in a container, for a system that cannot build
# Caucus. This file must run on macOS: bash 3.2, BSD tools. Source lib.sh first.

# A volume for the container's home folder: the node's data, and the caches.
home_volume=caucus-dev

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
  options+=(--read-only)
  if [ -n "$data" ]; then
    (umask 077 && mkdir -p "$data")
    data="$(cd "$data" && pwd)"
    options+=(--volume "$data:$data" --env "CAUCUS_DATA=$data")
  else
    say "the node keeps its data in the volume $home_volume"
  fi
}

# Runs in the container, as its root. The owner of build/ then takes over, so that
# new files belong to the user, however the engine maps user ids. The second
# install.sh is for the tools that live in the cache.
# shellcheck disable=SC2016 # the container's shell expands these
container_start='
  root="$1" words="$2" && shift 2
  user=$(stat -c %u "$root/build") group=$(stat -c %g "$root/build")
  [ -z "$words" ] || "$root/scripts/deps/install.sh" $words
  chown -R --from=0 "$user:$group" "$HOME"
  exec setpriv --reuid "$user" --regid "$group" --clear-groups "$root/dev" "$@"'

# Replaces this process. Returns only if the command of ./dev cannot use a container.
# Usage: continue_in_container [words for install.sh]...
continue_in_container() {
  [ "$command" = run ] || [ "$command" = test ] || return 0
  local engine name folder="$root" build="$root/build/container" options image
  engine=$(find_engine)
  image="localhost/caucus-dev:$(cksum <<<"${DEV_BASE_IMAGE:-} $*" | cut -d' ' -f1)"
  case "$PWD" in "$root"/*) folder="$PWD" ;; esac
  # The tree has the same path inside, so that arguments can name its files. With
  # SELinux, the container could not read it unless we relabelled all of it.
  options=(--rm --init --security-opt label=disable --workdir "$folder"
    --volume "$root:$root" --volume "$build:$root/build" --env "DEV_HOST_BUILD=$build"
    --volume "$home_volume:/var/lib/dev" --env HOME=/var/lib/dev --volume /tmp)
  [ ! -t 0 ] || [ ! -t 1 ] || options+=(--interactive --tty)
  for name in "${!CAUCUS_@}"; do options+=(--env "$name=${!name}"); done
  [ "$command" != run ] || add_node_options
  say "preparing a container with $engine; the first time takes some minutes"
  with_progress "$build/image.log" "$engine" build --target tools --tag "$image" \
    ${DEV_BASE_IMAGE:+--build-arg "BASE_IMAGE=$DEV_BASE_IMAGE"} --build-arg "MORE_TOOLS=$*" "$root" \
    || fail "$engine cannot build the container's image; the errors are above"
  exec "$engine" run "${options[@]}" "$image" \
    bash -ec "$container_start" bash "$root" "$*" "${dev_arguments[@]}"
}
