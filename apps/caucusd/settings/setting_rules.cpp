// Determines the effective value of each setting.
#include "apps/caucusd/settings/setting_rules.hpp"

#include "support/codec.hpp"

namespace caucus::node {

namespace {

setting_row find_strictest(const setting& declared,
                           const std::vector<setting_rows>& options) {
  auto row = row_by_options(options.at(0), declared);
  for (const auto& other : options)
    row.text
      = declared.type.stricter(row.text, row_by_options(other, declared).text);
  return row;
}

} // namespace

/// Encodes as an optional, so that an empty set of settings differs from
/// "unset".
std::string encode_settings(const stored_settings& settings) {
  return to_bytes(cluster_settings{settings});
}

cluster_settings decode_settings(std::string_view bytes) {
  cluster_settings settings;
  return from_bytes(bytes, settings) ? settings : std::nullopt;
}

const setting_row* find_row(const setting_rows& rows, std::string_view name) {
  const auto found = std::ranges::find(rows, name, &setting_row::name);
  return found == rows.end() ? nullptr : &*found;
}

setting_row row_or_default(const setting_rows& rows, const setting& declared) {
  const auto* row = find_row(rows, declared.name);
  return row ? *row : setting_row{declared.name, declared.type.default_text};
}

setting_row row_by_options(const setting_rows& options,
                           const setting& declared) {
  return row_or_default(with_choices({}, options).rows, declared);
}

bool is_undecided(const cluster_settings& stored, std::string_view name) {
  return !stored || std::ranges::count(stored->undecided, name) > 0;
}

stored_settings with_choices(stored_settings settings,
                             const setting_rows& chosen) {
  auto& rows = settings.rows;
  bool has_provider = false;
  for (const auto& row : chosen) {
    std::erase(settings.undecided, row.name);
    std::erase_if(rows, [&](const auto& old) { return old.name == row.name; });
    rows.push_back(row);
    has_provider |= (row.name == "oidc" || row.name == "jwt-issuer")
                    && row.text != no_value;
  }
  // With an identity provider, registration defaults to `closed`. Store that
  // explicitly, so that disabling the identity provider later does not open
  // registration.
  if (has_provider && !find_row(rows, "registration"))
    rows.push_back({"registration", "closed"});
  std::ranges::sort(rows, {}, &setting_row::name);
  return settings;
}

stored_settings find_agreement(const std::vector<setting_rows>& options) {
  auto agreed = with_choices({}, options.at(0));
  for (const auto& declared : all_settings()) {
    const auto first = row_or_default(agreed.rows, declared);
    if (std::ranges::any_of(options, [&](const auto& other) {
          return row_by_options(other, declared) != first;
        })) {
      std::erase(agreed.rows, first);
      agreed.undecided.push_back(declared.name);
      if (declared.type.stricter)
        agreed.rows.push_back(find_strictest(declared, options));
    }
  }
  return agreed;
}

setting_rows find_obeyed(const cluster_settings& stored,
                         const setting_rows& options) {
  setting_rows rows;
  for (const auto& declared : all_settings()) {
    if (!is_undecided(stored, declared.name)
        || (stored && find_row(stored->rows, declared.name)))
      rows.push_back(row_or_default(stored->rows, declared));
    else if (declared.safe_text.empty())
      rows.push_back(row_by_options(options, declared));
    else
      rows.push_back({declared.name, declared.safe_text});
  }
  return rows;
}

setting_rows find_ignored(const cluster_settings& stored,
                          const setting_rows& options) {
  setting_rows ignored;
  for (const auto& option : options)
    if (const auto* declared = find_setting(option.name);
        declared && !is_undecided(stored, option.name)
        && option != row_or_default(stored->rows, *declared))
      ignored.push_back(option);
  return ignored;
}

} // namespace caucus::node
