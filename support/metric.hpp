// Writes metrics in the Prometheus text format 0.0.4.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// A counter if its name ends with `_total`, else a gauge.
struct metric {
  std::string_view name;
  std::string_view help;
  std::uint64_t value = 0;
  std::string label{}; // `{name="value"}`; empty: none
};

/// Metrics with the same name but different labels must be adjacent.
inline void append_numbers(std::string& out,
                           const std::vector<metric>& metrics) {
  std::string_view before;
  for (const auto& [name, help, value, label] : metrics) {
    if (name != before) {
      out.append("# HELP ").append(name).append(" ").append(help);
      out.append("\n# TYPE ").append(name);
      out.append(name.ends_with("_total") ? " counter\n" : " gauge\n");
    }
    out.append(name).append(label + ' ' + std::to_string(value) + '\n');
    before = name;
  }
}

} // namespace caucus
