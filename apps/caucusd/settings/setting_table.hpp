// Declares each setting of the whole server once. The options of caucusd,
// `caucus admin settings` and the admin page all come from this table.
#pragma once

#include "apps/caucusd/settings/setting_input.hpp"
#include "auth/issuer.hpp"
#include "auth/oidc/options.hpp"
#include "model/settings/server_settings.hpp"
#include "net/http/allowed_origins.hpp"
#include "net/outbound/request_maker.hpp"

#include <functional>
#include <span>

namespace caucus::node {

/// The values of all settings, as the parts of a node take them.
struct parsed_settings : server_settings {
  welcome_settings welcome{};
  net::allowed_origins origins{};
  std::vector<auth::issuer> issuers{};
  std::optional<auth::oidc::options> oidc{};
  outbound::accounts push_accounts{}; // without the cluster's secret
};

/// The text of an empty list, and of a provider that is turned off.
inline constexpr std::string_view no_value = "none";

enum class setting_form : std::uint8_t {
  word,
  flag,        // its option needs no value
  list,        // with commas
  fields,      // `name=value,name=value`, which may name files
  field_lines, // one line of fields for each time that its option is given
};

struct setting_type {
  /// Stores the value, and returns its canonical text. Throws `bad_setting`.
  std::function<std::string(const setting_input&, parsed_settings&)> read;
  std::string default_text{no_value};
  setting_form form = setting_form::word;
  std::vector<std::string> choices{}; // empty: there are many
  /// Only for a rule about members: combines two texts, so that both hold.
  std::function<std::string(const std::string&, const std::string&)> stricter{};
  const char* placeholder = "VALUE"; // in --help, unless there are choices

  [[nodiscard]] bool takes_files() const noexcept {
    return form == setting_form::fields || form == setting_form::field_lines;
  }
};

struct setting {
  std::string name;
  std::string help;
  setting_type type;
  /// Only for a setting that removes data: the value that removes least.
  std::string safe_text{};
  /// Below this cluster version, some nodes would ignore the setting.
  version_number added_in = first_version;
};

[[nodiscard]] std::span<const setting> all_settings();

/// Null if there is none.
[[nodiscard]] const setting* find_setting(std::string_view name);

/// The error message for an unknown setting name, with a suggestion.
[[nodiscard]] std::string describe_unknown_setting(std::string_view name);

/// Like `setting_type::read`, with the checks that hold for all types. If it
/// throws, `into` is unchanged. `is_loopback`: only this machine can connect to
/// the node.
std::string read_setting_value(const setting& declared,
                               const setting_input& input, bool is_loopback,
                               parsed_settings& into);

/// Joins the values of a repeated option.
[[nodiscard]] std::string join_values(const setting& declared,
                                      const std::vector<std::string>& values);

/// Converts a size such as `1000`, `64K`, `500m` or `2GB` to bytes. K is 1024.
/// Empty: the text is malformed.
[[nodiscard]] std::optional<std::uint64_t> size_of(std::string text);

/// Reads a time such as `30m` or `7d`. Throws `bad_setting`.
[[nodiscard]] std::chrono::seconds parse_time(const std::string& text,
                                              std::chrono::seconds min,
                                              std::chrono::seconds max);
[[nodiscard]] std::string time_text(std::chrono::seconds time);

} // namespace caucus::node
