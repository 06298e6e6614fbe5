// The nodes of a cluster, and which nodes have which shard.
#pragma once

#include "model/conversations/message.hpp"
#include "model/files/store_layout.hpp"
#include "model/ids.hpp"
#include "model/settings/setting_row.hpp"
#include "model/time.hpp"
#include "model/version.hpp"

namespace caucus {

/// The state of a node. Numbers are on disk: never renumber.
enum class node_state : std::uint8_t {
  /// Receives replicas and clients.
  active = 1,
  /// Hands over its shards' leadership, then its clients, then its replicas.
  draining = 2,
  /// Gone for good. Its number is never reused, and other nodes refuse it.
  removed = 3,
  first = active,
  last = removed,
};

[[nodiscard]] constexpr std::string_view to_string(node_state state) noexcept {
  return name_in({"active", "draining", "removed"}, state);
}

/// A node of the cluster. One that stays away leaves the map until it returns:
/// see `forget_node`.
struct node_row {
  node_id node{};
  node_state state = node_state::active;
  std::string cluster_address{}; // HOST:PORT of its links
  std::string client_url{};      // where its clients connect
  unix_ms since_ms = 0;
  std::string zone{}; // empty: it counts as a zone of its own
  /// A new node has joined at its address, and it has not reported since.
  bool is_superseded = false;

  static constexpr std::tuple added_fields{
    added_field{&node_row::zone, 3}, added_field{&node_row::is_superseded, 3}};

  bool operator==(const node_row&) const = default;
};

/// The nodes that should have a shard. Its leader's rebalancer moves it there.
struct placement_row {
  shard_id shard{};
  /// The first one should lead.
  std::vector<node_id> nodes{};

  bool operator==(const placement_row&) const = default;
};

/// A former secret of a service key. It works until an operator retires it.
struct old_secret {
  static constexpr version_number added_in = 3;

  std::string hash{};
  unix_ms expires_ms = 0; // 0: never

  bool operator==(const old_secret&) const = default;
};

/// A key of a program that uses Caucus. The program shows the whole key; the
/// cluster keeps only its hash.
struct service_key {
  std::string name{}; // also the user as whom the program acts
  user_role role = user_role::service;
  std::string hash{}; // SHA-256, 32 bytes
  unix_ms created_ms = 0;
  unix_ms expires_ms = 0; // 0: never
  unix_ms used_ms = 0;    // the day of the last use; 0: never
  std::vector<old_secret> old_secrets{};

  static constexpr std::tuple added_fields{
    added_field{&service_key::old_secrets, 3}};

  bool operator==(const service_key&) const = default;
};

/// The nodes, the placement and the keys, as of one applied index of the
/// control group. The map with the higher `version` is the newer one.
struct cluster_map {
  std::uint64_t version = 0;
  cluster_id cluster{};
  std::vector<node_row> nodes{};          // by number
  std::vector<placement_row> placement{}; // by shard, with the control group
  std::vector<service_key> keys{};        // by name
  cluster_format format{};
  std::string setup{}; // the value of `setting_setup`
  store_layout files{};
  std::string settings{};           // the value of `setting_server`
  unix_ms plain_cursors_end_ms = 0; // see `setting_plain_cursors_end`

  static constexpr std::tuple added_fields{
    added_field{&cluster_map::settings, 3},
    added_field{&cluster_map::plain_cursors_end_ms, 4}};

  bool operator==(const cluster_map&) const = default;
};

/// A setting of the control group: the cluster's id, in decimal, set once.
inline constexpr std::string_view setting_cluster_id = "cluster_id";
/// The cluster_format, in decimal. Only `raise_version` writes these two.
inline constexpr std::string_view setting_cluster_version = "cluster_version";
inline constexpr std::string_view setting_shards = "shards";
/// Until this time, in decimal, `sync` accepts the unencrypted cursors
/// of 1.0.0. `upgrade finish` sets it. A cluster that never issued any has no
/// such setting.
inline constexpr std::string_view setting_plain_cursors_end
  = "plain_cursors_end";
/// A service key is stored in the setting `key/NAME`. An empty value removes
/// the key.
inline constexpr std::string_view setting_key_prefix = "key/";
/// The state of the setup link. Empty: unused. A user's id: reserved for that
/// name. `setup_finished`, which is no valid id: used. `setup_on_demand`:
/// no use is known, but the cluster has had a service key or was restored.
inline constexpr std::string_view setting_setup = "setup";
inline constexpr std::string_view setup_finished = "(finished)";
inline constexpr std::string_view setup_on_demand = "(on demand)";

/// Whether nodes log setup links, and accept them. A product with a key or an
/// issuer needs none, so its log would offer one for ever.
[[nodiscard]] inline bool logs_setup_links(const cluster_map& map,
                                           bool has_issuers) {
  return !has_issuers && map.keys.empty() && map.setup != setup_on_demand
         && map.setup != setup_finished;
}

} // namespace caucus
