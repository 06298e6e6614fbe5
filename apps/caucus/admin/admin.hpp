// `caucus admin`: manages a cluster through any node.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace caucus::cli {

/// The options of all admin commands. Each command reads only its own.
struct admin_options {
  int (*command)(const admin_options&) = nullptr; // selected subcommand
  // -- requests to a node
  std::string url{};     // empty: see `node_to_ask`
  std::string ca_file{}; // certificates to trust; empty: the system's
  std::string data{};    // data directory with the signing key
  std::string token{};   // used if `data` is empty
  bool allow_remote = false;
  bool json = false; // print the raw response
  // -- drain, undrain, remove
  std::uint16_t node = 0;
  bool wait = true;
  // -- upgrade check
  int node_to_stop = -1; // negative: any node
  unsigned wait_s = 0;
  // -- explain, which also takes `user`
  std::string conv{};
  std::uint64_t seq = 0;
  // -- token, invite
  long minutes = limits::admin_token_default.count();
  std::string user{};
  long days = limits::activation_default.count();
  // -- token-key
  bool ends_older_keys = false;
  // -- key, webhook
  std::string name{};
  std::string role = "service";
  std::string life{}; // API key lifetime; empty: unlimited
  std::string receiver{};
  std::vector<std::string> types{}; // events; empty: all
  std::vector<std::string> convs{}; // conversations; empty: all
  std::string since{};
  bool is_check = false;
  int timeout_ms = 0; // 0: the node's default
  std::string on_failure = "refuse";
  // -- settings, which also takes `name`
  std::vector<std::string> values{};
  bool is_confirmed = false;
  // -- recover, which also takes `is_confirmed` and a backup
  std::vector<std::string> survivors{};
  bool gives_up_shards = false;
  bool has_lost_file_store = false;
  // -- files move, backup list
  std::string store{};
  bool takes_over = false;
  // -- backup, restore
  std::string dir{};
  std::vector<std::string> from{};
  std::string cluster{}; // cluster ID in hex
  std::string backup{};
  std::string backup_key_file{};
  std::string erasures{}; // a file; empty: none
};

/// Reads `2026-12-20` or `2026-12-20T18:30`, in UTC. Throws
/// std::invalid_argument if it is neither.
[[nodiscard]] unix_ms read_time(const std::string& text);

} // namespace caucus::cli
