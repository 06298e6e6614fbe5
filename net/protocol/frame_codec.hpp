// Decodes commands, and encodes replies and events as JSON. `caucus.v1.cbor`
// connections transcode the JSON to CBOR. Actors include this file, so it
// avoids JSON library headers.
#pragma once

#include "model/frames/frame.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// Decodes one JSON or CBOR WebSocket message, which holds an object or an
/// array of objects, and enforces the limits in `model/limits.hpp`. Never
/// throws.
///
/// An invalid command becomes a `bad_command` with its request id (`rid`),
/// without affecting the others. An unparsable frame becomes one `bad_command`
/// without a `rid`. An unknown op fails with `unknown_op`. Unknown top-level
/// fields are ignored in reads and connection-level commands, and rejected
/// otherwise.
[[nodiscard]] frame::incoming decode_frame(std::string_view text);

/// Returns `{"re":rid,"ok":{...}}`.
[[nodiscard]] std::string encode_reply(std::uint64_t rid,
                                       const frame::reply& reply);

/// Returns `{"re":rid,"err":{"code","text","retry","retry_after_ms"}}`, or an
/// `error` event if there is no `rid`.
[[nodiscard]] std::string encode_failure(std::optional<std::uint64_t> rid,
                                         const frame::failure& why);

/// Returns `{"ev":...}`.
[[nodiscard]] std::string encode_event(const frame::event& event);

/// Encodes a `frame::entry_event` without copying the entry. Pass `author` only
/// for a message.
[[nodiscard]] std::string
encode_event(const conv_id& conv, const conv_entry& entry,
             const std::optional<frame::author_profile>& author = {});

/// A row's JSON size in bytes, for page size limits. It is measured by encoding
/// the row, so new fields are counted automatically.
[[nodiscard]] std::size_t encoded_size(const conv_id& conv,
                                       const conv_entry& entry);
[[nodiscard]] std::size_t encoded_size(const frame::conv_summary& row);
[[nodiscard]] std::size_t encoded_size(const frame::sync_row& row);

/// The event types that event feed consumers may subscribe to.
[[nodiscard]] std::vector<std::string_view> feed_event_names();

} // namespace caucus::net
