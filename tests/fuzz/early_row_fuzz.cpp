// Treats arbitrary bytes as a row or a batch of Raft commands of schema 4 or 6.
// Whatever a batch is translated to must be a valid current command.
#include "storage/convert/early_formats.hpp"
#include "storage/format/checksum.hpp"
#include "storage/format/records.hpp"
#include "tests/fuzz/target.hpp"

#include <string>

namespace caucus::early_row_fuzz {

using namespace storage;

template <class... Rows>
void read_rows(early_schema schema, std::string_view value) {
  ((void)decode_early_row<Rows>(schema, value), ...);
}

void read_batch(early_schema schema, std::string_view payload) {
  for (const auto& one :
       translate_early_batch(schema, payload).value_or(std::vector<command>{}))
    if (!decode_command(encode_command(one)))
      std::abort();
}

FUZZ_TARGET(early_row, bytes) {
  for (const auto schema : {early_schema::fixed_width, early_schema::varint}) {
    // Without the right checksum, the decoder would reject almost all inputs.
    const auto sealed = seal([&](std::string& value) { value += bytes; },
                             schema == early_schema::varint ? 2 : 1);
    read_rows<conversation_row, credentials_row, dedupe_row, devices_row,
              early_entry, early_log_entry, former_row, log_clock, member_row,
              membership_row, replica_id, setting_record, shard_state,
              user_row>(schema, sealed);
    read_batch(schema, bytes);
  }
}

} // namespace caucus::early_row_fuzz
