# shellcheck shell=bash
# ./dev check helm: tests the Helm chart with a real Kubernetes control plane and real nodes. Set
# CAUCUSD to use a prebuilt binary. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check helm"
[ "$(id -u)" = 0 ] || fail "./dev check helm requires root"
. "$root/scripts/deps/conda.sh"
. "$root/scripts/deps/node.sh"
"$root/scripts/deps/install.sh" node
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
use_node
install_npm_packages "$root/tests/process"
use_conda_packages kubernetes-helm=4.2.0 kubernetes-server=1.34.3 etcd=3.4.16
helm lint --strict "$root/deploy/helm/caucus"
# Private network and PID namespaces avoid port conflicts and leftover processes.
CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" \
  unshare --net --pid --mount-proc --kill-child sh -ec 'ip link set lo up; "$@"' sh \
  node --test-reporter=spec "$root/tests/process/kubernetes/helm.mjs"
