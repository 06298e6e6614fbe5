// Treats any bytes as a person's name. The display name must keep the rule, and
// the directory must find it.
#include "model/limits.hpp"
#include "net/encoding/utf8.hpp"
#include "storage/format/directory_terms.hpp"

#include <cstdlib>

using namespace caucus;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string text{reinterpret_cast<const char*>(data), size};
  const auto name = net::make_display_name(text);
  if (!net::valid_utf8(name) || net::disturbs_line(name)
      || name.size() > limits::name_bytes_max)
    std::abort();
  const auto position = storage::first_match(
    "id", {.name = 'a' + text}, storage::directory_prefix('A' + text));
  if (storage::id_at(position) != "id")
    std::abort();
  return 0;
}
