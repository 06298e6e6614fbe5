// Treats arbitrary bytes as a database row, a database key or a Raft command.
// Whatever can be decoded must survive a round trip.
#include "model/log/command.hpp"
#include "storage/format/checksum.hpp"
#include "storage/format/keys.hpp"
#include "storage/format/records.hpp"
#include "tests/fuzz/target.hpp"

#include <string>

namespace caucus::record_fuzz {

using namespace storage;

/// Encoding drops unknown fields, so compare the first re-encoding with the
/// second, not with the input.
template <class Row>
void read_row(std::string_view value) {
  Row row;
  if (!decode(value, row))
    return;
  const auto once = encode(row);
  Row again;
  if (!decode(once, again) || encode(again) != once)
    std::abort();
}

void read_command(std::string_view bytes) {
  const auto command = decode_command(bytes);
  if (!command)
    return;
  const auto once = encode_command(*command);
  const auto again = decode_command(once);
  if (!again || encode_command(*again) != once)
    std::abort();
}

void read_rows(std::string_view value) {
  read_row<shard_counters>(value);
  read_row<conversation_row>(value);
  read_row<member_row>(value);
  read_row<conv_entry>(value);
  read_row<dedupe_row>(value);
  read_row<outbox_row>(value);
  read_row<user_row>(value);
  read_row<hook_row>(value);
  read_row<invite_row>(value);
  read_row<file_row>(value);
  read_row<report_row>(value);
  read_row<reporter_row>(value);
  read_row<listing_row>(value);
  read_row<identity_row>(value);
  read_row<block_copy_row>(value);
  read_row<credentials_row>(value);
  read_row<membership_row>(value);
  read_row<devices_row>(value);
  read_row<reach_row>(value);
  read_row<push_row>(value);
  read_row<node_record>(value);
  read_row<placement_row>(value);
  read_row<replica_id>(value);
  read_row<hard_state>(value);
  read_row<snapshot_meta>(value);
}

FUZZ_TARGET(record, bytes) {
  read_rows(bytes);
  // Without the right checksum, the decoder would reject almost all inputs.
  read_rows(seal([&](std::string& value) { value += bytes; }));
  read_command(bytes);
  (void)decode_batch(bytes);
  (void)table_of(bytes);
  (void)generation_of(bytes);
  (void)last_small_of(bytes);
  (void)last_number_of(bytes);
}

} // namespace caucus::record_fuzz
