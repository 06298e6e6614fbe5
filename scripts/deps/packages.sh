# shellcheck shell=bash
# Lists the Debian packages that Caucus needs, and installs them. Source lib.sh
# and node.sh first.

# Prints the packages of GROUP; leaves out tools that are already there.
packages_of() {
  case "$1" in
    compiler)
      echo g++ cmake ninja-build ca-certificates curl
      ;;
    build)
      echo mold ccache git python3 pkg-config
      echo librocksdb-dev nlohmann-json3-dev doctest-dev libbenchmark-dev
      echo libsodium-dev libssl-dev libjwt-dev libcli11-dev libspdlog-dev libfmt-dev libncurses-dev liburing-dev
      echo libcurl4-openssl-dev libunistring-dev libzip-dev libhiredis-dev libsqlite3-dev
      echo libxml2-dev libmimalloc-dev libcctz-dev tzdata
      # They bundle the page, and run the process and browser tests.
      has_node 18.20 || echo nodejs
      command -v npm >/dev/null || echo npm
      # Only its table of emoji codes is used; it needs no Go.
      echo golang-github-kyokomi-emoji-dev
      # Debian 12's default is Boost 1.74, whose Beast is too old for Caucus.
      if [ "$VERSION_ID" = 12 ]; then
        echo libboost1.81-dev
      else
        echo libboost-dev libraft-dev
      fi
      ;;
    format)
      # scripts/check/formats.py parses our headers with it.
      echo python3-clang
      # Other versions of clang-format format the same code differently.
      [ "$VERSION_ID" != 12 ] || echo clang-format-14
      ;;
    node)
      # Some tests cut nodes off from each other with network namespaces.
      command -v ip >/dev/null || echo iproute2
      # python.sh installs the Python client.
      python3 -c 'import ensurepip' 2>/dev/null || echo python3-venv
      # Tests read a node's files with sst_dump and ldb.
      command -v sst_dump >/dev/null || echo rocksdb-tools
      # One test posts to an incoming hook with Apprise.
      echo apprise
      # It plays the authenticator app in the tests of the second factor.
      echo oathtool
      # The test data of releases is compressed with it.
      echo xz-utils
      ;;
    browser)
      # Without a font, Chromium draws text as empty boxes.
      echo chromium-headless-shell fonts-dejavu-core
      ;;
    openapi)
      command -v go >/dev/null || echo golang-go
      command -v javac >/dev/null || echo default-jdk-headless
      command -v mvn >/dev/null || echo maven
      ;;
    package)
      echo dpkg-dev fakeroot file xz-utils
      echo podman uidmap python3-venv
      ;;
    package-check)
      echo lintian man-db mmdebstrap procps systemd-container
      echo pebble openssl iproute2 iptables nftables netavark aardvark-dns
      # Debian's would replace those of an installed Docker.
      command -v runc >/dev/null || echo runc
      command -v docker-compose >/dev/null || echo docker-compose
      ;;
    redis)
      # It has the server too (scripts/commands/simple.sh), but no service.
      echo redis-tools
      ;;
    *) fail "unknown package group '$1'; use compiler, build, format, node, browser, openapi, package, package-check or redis" ;;
  esac
}

# Prints those of the given packages that are not installed.
missing_packages() {
  local package states
  # shellcheck disable=SC2016 # dpkg-query expands this, not the shell
  states=$(dpkg-query -W -f ' ${Package}=${db:Status-Status} ' "$@" 2>/dev/null) || true
  for package in "$@"; do
    [[ "$states" == *" $package=installed "* ]] || echo "$package"
  done
}

apt_get() {
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=600 "$@"
}

# Reads the package lists, once in each run.
update_apt() {
  [ -z "${apt_is_updated:-}" ] || return 0
  apt_is_updated=1
  # An unrelated package source may be broken, so errors here are not fatal.
  apt_get update || say "apt-get update reported errors; trying to install anyway"
}

# Installs the missing packages of the given groups; prints nothing if none is
# missing.
install_packages() {
  local group wanted=() missing
  for group in "$@"; do
    # shellcheck disable=SC2207 # package names hold no spaces
    wanted+=($(packages_of "$group"))
  done
  missing=$(missing_packages "${wanted[@]}")
  [ -n "$missing" ] || return 0
  say "installing Debian packages:" $missing
  update_apt
  # shellcheck disable=SC2086 # one word per package
  apt_get install -y --no-install-recommends $missing \
    || fail "apt-get could not install the following packages, see its errors above:" $missing
}
