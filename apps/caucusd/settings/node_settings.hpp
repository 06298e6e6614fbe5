// Keeps a running node in step with the server's settings.
#pragma once

#include "apps/caucusd/settings/setting_rules.hpp"
#include "auth/token.hpp"
#include "model/cluster/cluster.hpp"

#include <memory>
#include <mutex>

namespace caucus::node {

/// Reads the key files of the options, and checks all values. Throws
/// `bad_setting`, whose text begins with the option.
[[nodiscard]] std::map<std::string, setting_input>
load_options(const given_settings& given, bool is_loopback);

/// Thread safe.
class node_settings {
public:
  struct machine {
    node_id node{};
    bool has_cluster_port = false;
    bool is_loopback = false; // only this machine's clients can connect
    std::shared_ptr<const auth::token_authority> tokens{}; // encrypts files
    /// Counts as the option `registration` until a value is stored.
    std::string initial_registration{};
  };

  /// Gets the values and the rows that have changed. Calls never overlap.
  using listener
    = std::function<void(const parsed_settings&, const setting_rows& changed)>;

  struct state {
    /// The node has no cluster, so its options fix their settings.
    bool is_single = false;
    cluster_settings stored{}; // with the options of a single node
    setting_rows options{};
    setting_rows obeyed{};
    parsed_settings values{};
    /// Why this node cannot use a stored value, by name. It then uses its own
    /// option, or the default.
    std::map<std::string, std::string> problems{};
  };

  /// Throws `bad_setting`.
  node_settings(machine here, given_settings given, cluster_map map);

  /// Calls `on_change` now with all rows, and after each change. Null: no more.
  void listen(listener on_change);

  void take_map(const cluster_map& map);

  /// Reads the files of the options again. Throws `bad_setting`, and then keeps
  /// the old ones.
  void reload();

  [[nodiscard]] state get() const;

  /// Checks a value, stores it in `into`, and encrypts its files. Throws
  /// `bad_setting`.
  [[nodiscard]] setting_row make_row(const setting& declared,
                                     const setting_input& input,
                                     parsed_settings& into) const;

  /// What the leading controller should store in `setting_server`, given the
  /// options that the nodes have reported. Empty: nothing.
  [[nodiscard]] std::string
  find_update(const std::map<node_id, setting_rows>& reported) const;

private:
  void update();
  void read_row(const setting_row& row, parsed_settings& into) const;

  const machine here_;
  const given_settings given_;
  mutable std::mutex mutex_; // guards the members below
  cluster_map map_;
  setting_rows options_;
  state state_;
  listener on_change_;
};

/// The text in quotes, on one line.
[[nodiscard]] std::string quote_setting(const std::string& text);

} // namespace caucus::node
