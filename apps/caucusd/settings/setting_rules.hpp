// Determines whether a setting's stored value or a node's startup option takes
// effect (docs/internals/decisions/0080-settings-and-options.md).
#pragma once

#include "apps/caucusd/settings/setting_table.hpp"
#include "model/settings/setting_row.hpp"

namespace caucus::node {

/// Empty if the cluster has not stored any settings yet.
using cluster_settings = std::optional<stored_settings>;

/// Encode and decode all cluster-wide settings as the one value that is stored
/// under the key `setting_server`.
[[nodiscard]] std::string encode_settings(const stored_settings& settings);
[[nodiscard]] cluster_settings decode_settings(std::string_view bytes);

/// Returns null if `rows` has no setting with this name.
[[nodiscard]] const setting_row* find_row(const setting_rows& rows,
                                          std::string_view name);
[[nodiscard]] setting_row row_or_default(const setting_rows& rows,
                                         const setting& declared);

/// The setting's value according to a node's startup `options` alone, ignoring
/// stored values.
[[nodiscard]] setting_row row_by_options(const setting_rows& options,
                                         const setting& declared);

[[nodiscard]] bool is_undecided(const cluster_settings& stored,
                                std::string_view name);

/// Returns `settings` updated with the `chosen` values, which come from an
/// operator or from a single node's options.
[[nodiscard]] stored_settings with_choices(stored_settings settings,
                                           const setting_rows& chosen);

/// Release 1.0.0-rc.1 stored no cluster-wide settings. This derives them from
/// all nodes' startup options, where a missing option means the default. If the
/// nodes disagree, the setting is marked undecided, and an access policy takes
/// its strictest value.
[[nodiscard]] stored_settings
find_agreement(const std::vector<setting_rows>& options);

/// Returns the effective value of every setting, in table order. If the nodes'
/// startup options disagreed and no value is stored, the node uses its own
/// option, except that retention settings use the value that deletes least.
[[nodiscard]] setting_rows find_obeyed(const cluster_settings& stored,
                                       const setting_rows& options);

/// The startup options that are ignored because they differ from the cluster's
/// setting.
[[nodiscard]] setting_rows find_ignored(const cluster_settings& stored,
                                        const setting_rows& options);

} // namespace caucus::node
