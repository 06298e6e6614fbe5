// Treats arbitrary bytes as a `sync` cursor, and as the fields of a cursor with
// a valid checksum, which a client can compute. Also parses them as a disk
// stamp, the part of a cursor that detects a rolled-back disk.
#include "auth/cursor_codec.hpp"
#include "cluster/rollback/disk_stamp.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "support/bytes.hpp"
#include "support/codec.hpp"
#include "support/encoding/base64.hpp"
#include "tests/fixtures/plain_cursor.hpp"
#include "tests/fuzz/target.hpp"

#include <string>
#include <utility>

namespace caucus::cursor_fuzz {

FUZZ_TARGET(cursor, input) {
  const std::string bytes{input};
  (void)cluster::check_stamp(cluster::rollback_detector{}, bytes);
  const user_id user{"ann"};
  const cluster_id cluster{7};
  const std::pair sealed{
    bytes, static_cast<std::uint32_t>(stable_hash(bytes + user.value()))};
  const auth::key_ring keys{std::string(32, 'k')};
  const auth::cursor_codec codec{keys, user, cluster, 1};
  std::string checksum;
  append_big_endian(checksum, sealed.second, 4);
  for (const auto& text :
       {bytes, to_base64url(bytes), to_base64url(to_bytes(sealed)),
        'A' + to_base64url(checksum + bytes)}) {
    sync_cursor cursor;
    if (codec.parse(text, cursor) != errc::none)
      continue;
    const auto written = test::make_plain_cursor(cursor, user, cluster);
    sync_cursor again;
    if (written.size() > limits::cursor_bytes_max
        || (!cursor.empty()
            && (again.parse(written, user, cluster) != errc::none
                || again != cursor
                || codec.parse(codec.to_text(cursor), again) != errc::none
                || again != cursor)))
      std::abort();
    cursor.hold(sync_cursor::list_slot);
    cursor.end_round();
  }
}

} // namespace caucus::cursor_fuzz
