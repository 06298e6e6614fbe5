// Detects that a single node's disk was rolled back. The node has no peer to
// remember its last durable write position, so it embeds that position (a
// "stamp") in the cursors that it returns to clients.
#pragma once

#include "cluster/rollback/rollback_detector.hpp"
#include "model/error.hpp"

#include <string>
#include <string_view>

namespace caucus::cluster {

/// Encodes this node's synced write position as fixed-length base64url. Returns
/// an empty string if the detector has not started.
[[nodiscard]] std::string make_stamp(const rollback_detector& detector);

/// Validates `stamp`, the disk write position embedded in a client's cursor.
/// Returns errc::cursor_expired if this data directory has lost writes that
/// `stamp` covers, and errc::bad_request if the stamp is malformed. Stamps that
/// cannot be verified are accepted: those that are empty, come from another
/// data directory, or predate all recorded process runs.
[[nodiscard]] errc check_stamp(const rollback_detector& detector,
                               std::string_view stamp);

} // namespace caucus::cluster
