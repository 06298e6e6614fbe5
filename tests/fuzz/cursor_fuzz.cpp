// Treats arbitrary bytes as a `sync` cursor, as one with a valid checksum,
// which a client can compute, and as a cursor's fields. Also parses them as a
// disk stamp, the part of a cursor that detects a rolled-back disk.
#include "auth/cursor_codec.hpp"
#include "cluster/rollback/disk_stamp.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "support/bytes.hpp"
#include "support/encoding/base64.hpp"
#include "tests/fuzz/target.hpp"

#include <string>

namespace caucus::cursor_fuzz {

FUZZ_TARGET(cursor, input) {
  const std::string bytes{input};
  (void)cluster::check_stamp(cluster::rollback_detector{}, bytes);
  const user_id user{"ann"};
  const auth::key_ring keys{std::string(32, 'k')};
  const auth::cursor_codec codec{keys, user, cluster_id{7}};
  std::string checksum;
  append_big_endian(checksum, stable_hash(bytes + user.value()), 4);
  sync_cursor cursor;
  for (const auto& text : {bytes, 'A' + to_base64url(checksum + bytes)})
    if (codec.parse(text, cursor) == errc::none) // forged without the key
      std::abort();
  if (!cursor.decode(bytes) || cursor.empty())
    return;
  sync_cursor again;
  if (codec.parse(codec.to_text(cursor), again) != errc::none
      || again != cursor)
    std::abort();
  cursor.hold(sync_cursor::list_slot);
  cursor.end_round();
}

} // namespace caucus::cursor_fuzz
