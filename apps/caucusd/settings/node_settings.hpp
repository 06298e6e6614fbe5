// Applies the cluster-wide settings on a running node.
#pragma once

#include "apps/caucusd/settings/setting_rules.hpp"
#include "auth/token.hpp"
#include "model/cluster/cluster.hpp"

#include <memory>
#include <mutex>

namespace caucus::node {

/// Loads the key files named in options, and validates all values. Throws
/// `bad_setting` with a message that starts with the option's name.
[[nodiscard]] std::map<std::string, setting_input>
load_options(const given_settings& given, bool is_loopback);

/// Thread safe.
class node_settings {
public:
  struct machine {
    node_id node{};
    bool has_cluster_port = false;
    bool is_loopback = false; // the client port listens only on loopback
    std::shared_ptr<const auth::token_authority> tokens{}; // encrypts files
    /// Acts as the `registration` option until that setting is stored.
    std::string initial_registration{};
  };

  /// Receives all values and the changed settings. Calls never overlap.
  using listener
    = std::function<void(const parsed_settings&, const setting_rows& changed)>;

  struct state {
    /// True for a single node, whose options override the stored settings.
    bool is_single = false;
    cluster_settings stored{}; // includes a single node's options
    setting_rows options{};
    setting_rows obeyed{};
    parsed_settings values{};
    /// Errors for stored values that this node cannot use, by setting name. The
    /// node falls back to its own option, or to the default.
    std::map<std::string, std::string> problems{};
  };

  /// Throws `bad_setting`.
  node_settings(machine here, given_settings given, cluster_map map);

  /// Calls `on_change` immediately with all settings, and after every change.
  /// Pass null to unsubscribe.
  void listen(listener on_change);

  void take_map(const cluster_map& map);

  /// Reloads the key files named in options. On failure, throws `bad_setting`
  /// and keeps the previous keys.
  void reload();

  [[nodiscard]] state get() const;

  /// Checks a value, stores it in `into`, and encrypts its files. Throws
  /// `bad_setting`.
  [[nodiscard]] setting_row make_row(const setting& declared,
                                     const setting_input& input,
                                     parsed_settings& into) const;

  /// Returns the `setting_server` value that the control group leader should
  /// store, given each node's reported options. Empty if there is nothing to
  /// store.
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

/// Quotes and escapes `text` as a JSON string, for use in log lines.
[[nodiscard]] std::string quote_setting(const std::string& text);

} // namespace caucus::node
