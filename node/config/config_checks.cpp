// Reads the texts of options, and checks which options go together.
#include "node/config/config_checks.hpp"

#include "model/limits.hpp"
#include "push/request_maker.hpp"
#include "support/file.hpp"
#include "support/text.hpp"

#include <CLI/CLI.hpp>
#include <arpa/inet.h>

#include <algorithm>
#include <map>
#include <utility>

namespace caucus::node {

namespace {

/// An address for use within one organisation (RFC 2365).
constexpr const char* multicast_group = "239.255.67.85";
constexpr std::uint16_t multicast_port = 7685;

bool is_multicast_group(const std::string& text) {
  in_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1
         && (ntohl(address.s_addr) >> 28) == 0xe;
}

bool is_any_address(const std::string& host) {
  return host == "0.0.0.0" || host == "::";
}

/// Refuses options that have no effect without a cluster, because whoever sets
/// one expects an effect.
void check_alone(const cluster_config& cluster, const std::string& multicast) {
  const std::pair<const char*, bool> given[]{
    {"cluster-advertise", !cluster.advertise.empty()},
    {"bootstrap", cluster.bootstrap},
    {"discovery-seed", !cluster.seeds.empty()},
    {"discovery-dns", cluster.dns.has_value()},
    {"discovery-multicast", multicast != "auto"},
    {"discovery-interface", !cluster.interface.empty()},
    {"tls-ca", !cluster.tls_ca.empty()},
    {"tls-cert", !cluster.tls_cert.empty()},
    {"tls-key", !cluster.tls_key.empty()},
  };
  for (const auto& [option, is_given] : given)
    if (is_given)
      refuse_option(option, "has no effect without --cluster-listen");
}

void choose_advertised(cluster_config& cluster) {
  const auto& host = cluster.listen->host;
  if (cluster.advertise.empty() && is_any_address(host))
    refuse_option("cluster-listen",
                  "other nodes cannot connect to " + host
                    + "; give an address that other nodes can reach with "
                      "--cluster-advertise");
  if (cluster.advertise.empty())
    cluster.advertise = join_address(*cluster.listen);
  if (cluster.advertise.size() > limits::address_bytes_max)
    refuse_option("cluster-advertise", "is too long");
}

void check_tls(const cluster_config& cluster) {
  const std::pair<const char*, bool> files[]{
    {"tls-ca", !cluster.tls_ca.empty()},
    {"tls-cert", !cluster.tls_cert.empty()},
    {"tls-key", !cluster.tls_key.empty()}};
  const auto given = std::ranges::count(
    files, true, [](const auto& file) { return file.second; });
  // Without TLS, whoever can connect has all the rights of a node.
  if (given == 0 && !net::is_loopback(cluster.listen->host))
    refuse_option("cluster-listen",
                  "links to other machines need TLS: give --tls-ca, --tls-cert "
                  "and --tls-key, or listen on 127.0.0.1");
  for (const auto& [option, is_given] : files)
    if (given > 0 && !is_given)
      refuse_option(option,
                    "is missing: TLS needs --tls-ca, --tls-cert and --tls-key");
}

void choose_multicast(cluster_config& cluster, const std::string& text) {
  if (text == "off")
    return;
  if (text == "auto") {
    // `auto` means multicast on loopback only, and only without seeds and DNS.
    if (net::is_loopback(cluster.listen->host) && cluster.seeds.empty()
        && !cluster.dns)
      cluster.multicast = host_port{multicast_group, multicast_port};
    return;
  }
  cluster.multicast = split_address(text);
  if (!cluster.multicast || cluster.multicast->port == 0
      || !is_multicast_group(cluster.multicast->host))
    refuse_option("discovery-multicast",
                  text + " is not off, auto, or GROUP:PORT of IPv4 multicast");
}

/// The interface on which other nodes connect to this one. Without it, the
/// kernel would use the default route's. Empty if no option has its IPv4
/// address.
std::string own_interface(const cluster_config& cluster) {
  const auto& listen = cluster.listen->host;
  if (is_ipv4(listen) && !is_any_address(listen))
    return listen;
  if (net::is_loopback(listen))
    return "127.0.0.1";
  const auto advertise = split_address(cluster.advertise)->host;
  return is_ipv4(advertise) ? advertise : std::string{};
}

// -- accounts of push services ------------------------------------------------

using fields = std::map<std::string, std::string>;

/// `name=value,name=value`.
fields fields_of(std::string_view text) {
  fields out;
  while (!text.empty()) {
    auto field = take_part(text, ',');
    const auto name = take_part(field, '=');
    out[std::string{name}] = field;
  }
  return out;
}

std::string load_fcm(const std::string& text, push::accounts& out) {
  auto from = fields_of(text);
  out.fcm = push::read_fcm_account(read_whole_file(from["key"]), from["url"]);
  return out.fcm ? ""
                 : "--push-fcm: give key=FILE with the key of a Firebase "
                   "service account; there is none in \""
                     + from["key"] + '"';
}

std::string load_apns(const std::string& text, push::accounts& out) {
  const std::string usage
    = "--push-apns: give key=FILE,id=ID,team=ID,topic=BUNDLE; ";
  auto from = fields_of(text);
  auto key = push::signing_key::read(read_whole_file(from["key"]));
  if (!key || key->algorithm() != "ES256")
    return usage + "there is no key for APNs in \"" + from["key"] + '"';
  for (const auto* name : {"id", "team", "topic"})
    if (from[name].empty())
      return usage + name + "= is missing";
  out.apns.emplace(push::apns_account{std::move(*key), from["id"], from["team"],
                                      from["topic"]});
  if (!from["url"].empty())
    out.apns->base = from["url"];
  return {};
}

} // namespace

void refuse_option(const std::string& option, const std::string& why) {
  throw CLI::ValidationError{"--" + option, why};
}

std::optional<std::uint64_t> min_free_of(std::string_view text,
                                         std::uint64_t total) {
  if (text.empty())
    return std::min(total / 100 * limits::min_free_percent,
                    limits::min_free_bytes);
  if (text.back() != '%')
    return size_of(std::string{text});
  text.remove_suffix(1);
  const auto percent = parse_number<std::uint64_t>(text);
  if (!percent || *percent > 100)
    return std::nullopt;
  return total / 100 * *percent;
}

std::optional<std::uint64_t> size_of(std::string text) {
  if (text.empty() || text.front() < '0' || text.front() > '9')
    return std::nullopt; // CLI11 reads -1 as the largest number
  try {
    if (!CLI::AsSizeValue{false}(text).empty())
      return std::nullopt;
  } catch (const CLI::Error&) {
    return std::nullopt;
  }
  return parse_number<std::uint64_t>(text);
}

void check_access(const access_config& access, const std::string& host) {
  if (access.tls_cert.empty() != access.tls_key.empty())
    refuse_option(access.tls_cert.empty() ? "client-tls-cert"
                                          : "client-tls-key",
                  "is missing: TLS for clients needs --client-tls-cert and "
                  "--client-tls-key");
  if (access.origins.has_all() && !net::is_loopback(host))
    refuse_option("allow-origin",
                  "* is only for a node that listens on loopback: name the "
                  "origins, such as https://app.example");
}

void check_cluster(cluster_config& cluster, const std::string& multicast) {
  if (!cluster.listen) {
    check_alone(cluster, multicast);
    cluster.bootstrap = true; // a cluster of one, which nobody can join
    return;
  }
  if (cluster.seeds.size() > limits::discovery_addresses_max)
    refuse_option("discovery-seed", "has too many values");
  choose_advertised(cluster);
  check_tls(cluster);
  choose_multicast(cluster, multicast);
  if (cluster.interface.empty())
    cluster.interface = own_interface(cluster);
  if (cluster.multicast && cluster.interface.empty())
    refuse_option("discovery-interface",
                  "is missing: neither --cluster-listen nor "
                  "--cluster-advertise contains the IPv4 address of an "
                  "interface");
}

bool is_ipv4(const std::string& text) {
  in_addr ignored{};
  return ::inet_pton(AF_INET, text.c_str(), &ignored) == 1;
}

std::string problem_of_fresh(const cluster_config& in) {
  if (!in.listen || in.bootstrap || !in.seeds.empty() || in.dns || in.multicast)
    return {};
  return "this node has no cluster yet: begin one with --bootstrap, or find "
         "one with --discovery-seed, --discovery-dns or --discovery-multicast";
}

std::string load_push_accounts(const push_config& from, push::accounts& out) {
  out.contact = from.contact;
  std::string error;
  if (!from.fcm.empty())
    error = load_fcm(from.fcm, out);
  if (error.empty() && !from.apns.empty())
    error = load_apns(from.apns, out);
  return error;
}

} // namespace caucus::node
