// Parses options as a node does.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/settings/node_settings.hpp"

#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

namespace caucus::test {

/// Maps option names, without leading dashes, to values. An option with an
/// empty value is omitted.
using flags = std::map<std::string, std::string>;

struct flags_result {
  expected<node::config, int> got;
  /// The name of the invalid option, or empty if all are valid.
  std::string rejected{};
};

inline flags_result parse_flags(const flags& options) {
  std::vector<std::string> args{"caucusd"};
  for (const auto& [name, value] : options)
    if (!value.empty())
      args.push_back("--" + name + '=' + value);
  std::vector<const char*> argv;
  for (const auto& arg : args)
    argv.push_back(arg.c_str());
  std::ostringstream said;
  auto* before = std::cerr.rdbuf(said.rdbuf());
  flags_result result{node::parse(static_cast<int>(argv.size()), argv.data())};
  std::cerr.rdbuf(before);
  const std::string start = "caucusd: --";
  if (const auto text = said.str(); text.starts_with(start))
    result.rejected
      = text.substr(start.size(), text.find(": ", start.size()) - start.size());
  return result;
}

/// Returns the name of the invalid option, or an empty string if all are valid.
inline std::string rejected(const flags& options) {
  return parse_flags(options).rejected;
}

/// Returns the effective settings of a new single node. Works only for settings
/// that read no file.
inline node::parsed_settings values_of(const expected<node::config, int>& got) {
  return node::node_settings{{.is_loopback = true}, got.value().settings, {}}
    .get()
    .values;
}

} // namespace caucus::test
