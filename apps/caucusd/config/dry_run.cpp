// Implements `caucusd --check-config`.
#include "apps/caucusd/config/dry_run.hpp"

#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/metrics/metrics_token.hpp"
#include "apps/caucusd/node.hpp"
#include "auth/key_ring.hpp"
#include "net/socket/tls_keys.hpp"
#include "storage/rocks/database.hpp"
#include "support/file.hpp"
#include "support/freed_by.hpp"
#include "support/stop_with.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <netdb.h>
#include <system_error>
#include <unistd.h>

namespace caucus::node {

namespace {

/// Throws unless `dir` is a writable directory, or can be created.
void require_writable(const std::filesystem::path& dir) {
  auto existing = std::filesystem::absolute(dir);
  while (!std::filesystem::exists(std::filesystem::symlink_status(existing)))
    existing = existing.parent_path();
  if (::access((existing / ".").c_str(), W_OK | X_OK) != 0)
    throw std::system_error{errno, std::generic_category(),
                            "data directory " + dir.string()
                              + ": cannot be written"};
}

void require_usable_data(const config& options) {
  const auto where = "data directory " + options.data.string() + ": ";
  require_writable(options.data);
  if (std::filesystem::exists(options.data / "db")) {
    require_writable(options.data / "db");
    stop_on_error(storage::check_data_version(options.data), where);
  } else {
    stop_on_error(validate_new_node(options.cluster), where);
  }
  if (const auto file = token_key_file(options.data);
      std::filesystem::exists(file))
    if (const auto key = auth::load_secret(file); !key)
      stop_with(key.error());
}

/// Throws unless `host` resolves to an address of this machine.
/// Returns that address in numeric form.
std::string require_local_host(const std::string& host) {
  const auto failure = "cannot listen on " + host;
  addrinfo hints{};
  hints.ai_flags = AI_PASSIVE;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), "0", &hints, &found))
    stop_with(failure + ": " + ::gai_strerror(error));
  const std::unique_ptr<addrinfo, freed_by<&::freeaddrinfo>> owner{found};
  const fd probe{::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  // With this option, bind() validates the address without allocating a port.
  const int on = 1;
  ::setsockopt(probe.raw(), IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on,
               sizeof on);
  if (::bind(probe.raw(), found->ai_addr, found->ai_addrlen) != 0)
    throw std::system_error{errno, std::generic_category(), failure};
  char address[NI_MAXHOST]{};
  ::getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof address,
                nullptr, 0, NI_NUMERICHOST);
  return address;
}

/// Throws if the client port and the cluster port would collide.
void require_separate_ports(const config& options) {
  const auto& cluster = *options.cluster.listen;
  const auto covers = [](const std::string& host, const std::string& other) {
    const bool is_ipv6 = other.find(':') != other.npos;
    return host == other || host == "::" || (host == "0.0.0.0" && !is_ipv6);
  };
  if (cluster.port != options.port)
    return;
  const auto clients = require_local_host(options.host);
  const auto nodes = require_local_host(cluster.host);
  if (covers(nodes, clients) || covers(clients, nodes))
    stop_with("--listen and --cluster-listen both use port "
              + std::to_string(cluster.port));
}

/// Returns the warnings.
std::vector<node_problem> require_valid_settings(const config& options) {
  // Credential files named in settings are encrypted before their size is
  // checked. Only the size matters here, so a dummy encryption key will do.
  const auto tokens = std::make_shared<auth::token_authority>(
    std::string(auth::key_ring::key_bytes, 'x'));
  const node_settings loaded{
    {.is_loopback = net::is_loopback(options.host), .tokens = tokens},
    options.settings,
    {}};
  return loaded.get().warnings;
}

/// Throws if the certificate is not valid now, although a node would start with
/// it.
void check_validity(const certificate_watch& watch,
                    std::vector<node_problem>& warnings) {
  for (const auto& [label, certificate] : watch.get())
    if (const auto problem
        = cluster::check_certificate(certificate.loaded, now_ms())) {
      if (problem->is_critical)
        stop_with(problem->text);
      warnings.push_back(*problem);
    }
}

} // namespace

expected<std::vector<node_problem>> dry_run(const config& options) {
  const auto& clients = options.access;
  try {
    require_usable_data(options);
    require_local_host(options.host);
    if (clients.tls())
      stop_on_error(net::tls_keys{}.load(
        {clients.tls_cert.string(), clients.tls_key.string()}));
    auto warnings = require_valid_settings(options);
    if (!clients.metrics_token_file.empty())
      stop_on_error(metrics_token{}.load(clients.metrics_token_file));
    if (options.cluster.listen) {
      const auto remoting = remoting_of(options.cluster);
      stop_on_error(validate_remoting(remoting));
      caf::actor_system_config unused;
      stop_on_error(configure_remoting(unused, remoting));
      require_local_host(remoting.host);
      require_separate_ports(options);
    }
    check_validity(certificate_watch::for_clients(options), warnings);
    check_validity(certificate_watch::for_cluster(options), warnings);
    return warnings;
  } catch (const std::exception& why) {
    return unexpected{why.what()};
  }
}

} // namespace caucus::node
