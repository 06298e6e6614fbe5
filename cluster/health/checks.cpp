// Turns the rows of the table of health checks into texts.
#include "cluster/health/checks.hpp"

#include "support/invariant.hpp"

namespace caucus {

std::string cluster::fill_in(std::string_view text,
                             const check_values& values) {
  std::string filled;
  for (auto open = text.find('{'); open != text.npos; open = text.find('{')) {
    const auto close = text.find('}', open);
    const auto value = values.find(text.substr(open + 1, close - open - 1));
    check_invariant(value != values.end(), "a placeholder must have a value");
    filled += text.substr(0, open);
    filled += value == values.end() ? "?" : value->second;
    text.remove_prefix(close + 1);
  }
  return filled += text;
}

node_problem make_problem(cluster::check_ref check,
                          const cluster::check_values& values) {
  using cluster::health_level;
  return {.text = check->severity == health_level::ok
                    ? ""
                    : cluster::fill_in(check->cause, values),
          .advice = cluster::fill_in(check->advice, values),
          .is_critical = check->severity == health_level::critical,
          .check = std::string{check->name}};
}

} // namespace caucus
