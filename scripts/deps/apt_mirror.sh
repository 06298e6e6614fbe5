# shellcheck shell=bash
# Finds the host's Debian mirror, for the checks that create a Debian chroot.

# Prints the URL of the mirror for the host's Debian release.
find_apt_mirror() {
  # sed reads all input, because apt-get fails if its pipe is closed early.
  # shellcheck disable=SC2016 # apt-get expands this, not the shell
  apt-get indextargets --format '$(REPO_URI)' "Component: main" \
    "Release: $(. /etc/os-release && echo "$VERSION_CODENAME")" | sed -n 1p
}
