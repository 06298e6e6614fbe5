// Treats any bytes as a cursor of `sync`, and as the fields of one whose
// checksum is right: a client can compute that.
#include "model/sync_cursor.hpp"
#include "support/codec.hpp"
#include "support/encoding/base64.hpp"

#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>

using namespace caucus;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string bytes{reinterpret_cast<const char*>(data), size};
  const user_id user{"ann"};
  const cluster_id cluster{7};
  const std::pair sealed{
    bytes, static_cast<std::uint32_t>(stable_hash(bytes + user.value()))};
  for (const auto& text :
       {bytes, to_base64url(bytes), to_base64url(to_bytes(sealed))}) {
    sync_cursor cursor;
    if (cursor.parse(text, user, cluster) != errc::none)
      continue;
    const auto written = cursor.to_text(user, cluster);
    sync_cursor again;
    if (written.size() > limits::cursor_bytes_max
        || (!written.empty()
            && (again.parse(written, user, cluster) != errc::none
                || again != cursor)))
      std::abort();
    cursor.hold(sync_cursor::list_slot);
    cursor.end_round();
  }
  return 0;
}
