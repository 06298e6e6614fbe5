// A single node has no peer that remembers how far it has synced. Its clients
// do that instead, with a stamp in their cursors.
#pragma once

#include "cluster/rollback/rollback_detector.hpp"
#include "model/error.hpp"

#include <string>
#include <string_view>

namespace caucus::cluster {

/// Identifies everything that this node has synced so far, in base64url of a
/// fixed length. Empty: the detector has not started.
[[nodiscard]] std::string make_stamp(const rollback_detector& detector);

/// errc::cursor_expired: this data folder has lost writes that `stamp` covers.
/// errc::bad_request: it is malformed. Accepts what it cannot verify: an empty
/// stamp, another folder's, and one that is older than all remembered runs.
[[nodiscard]] errc check_stamp(const rollback_detector& detector,
                               std::string_view stamp);

} // namespace caucus::cluster
