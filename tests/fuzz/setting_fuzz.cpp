// Passes arbitrary bytes to each setting's parser. Zero bytes split the input
// into the value and the contents of files. Every node must be able to parse
// the canonical form of an accepted value.
#include "apps/caucusd/settings/setting_table.hpp"
#include "support/text.hpp"

#include <cstdlib>

using namespace caucus;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view rest{reinterpret_cast<const char*>(data), size};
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
  return 0;
}
