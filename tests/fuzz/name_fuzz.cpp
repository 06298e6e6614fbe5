// Treats arbitrary bytes as a user's name. The resulting display name must be
// valid, and a directory search must find it. Also treats the bytes as a file
// name and a media type.
#include "model/accounts/display_name.hpp"
#include "model/limits.hpp"
#include "model/limits/files.hpp"
#include "net/protocol/file_fields.hpp"
#include "storage/format/directory_terms.hpp"
#include "support/encoding/utf8.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::name_fuzz {

FUZZ_TARGET(name, input) {
  const std::string text{input};
  const auto name = make_display_name(text);
  if (!valid_utf8(name) || disturbs_line(name)
      || name.size() > limits::name_bytes_max)
    std::abort();
  if (disturbs_line(reaction_form(text)))
    std::abort();
  const auto file = net::make_file_name(text);
  if (file.empty() || !valid_utf8(file) || disturbs_line(file)
      || file.size() > limits::file_name_bytes_max
      || file.find_first_of("/\\") != std::string::npos
      || disturbs_line(net::make_file_type(text)))
    std::abort();
  const auto position = storage::first_match(
    "id", {.name = 'a' + text}, storage::directory_prefixes('A' + text));
  if (storage::id_at(position) != "id")
    std::abort();
}

} // namespace caucus::name_fuzz
