// Passes arbitrary bytes to each setting's parser. Zero bytes split the input
// into the value and the contents of files. Every node must be able to parse
// the canonical form of an accepted value.
#include "apps/caucusd/settings/setting_table.hpp"
#include "support/text.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::setting_fuzz {

FUZZ_TARGET(setting, bytes) {
  std::string_view rest{bytes};
  node::setting_input input{std::string{take_part(rest, '\0')}};
  while (!rest.empty())
    input.files.emplace_back(take_part(rest, '\0'));
  for (const auto& declared : node::all_settings()) {
    const auto read = [&](const std::string& text) {
      node::parsed_settings values;
      return read_setting_value(declared, {text, input.files}, true, values);
    };
    std::string canonical;
    try {
      canonical = read(input.text);
    } catch (const node::bad_setting&) {
      continue;
    }
    if (read(canonical) != canonical)
      std::abort();
  }
}

} // namespace caucus::setting_fuzz
