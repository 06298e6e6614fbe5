// Decodes commands, and encodes replies and events as JSON. Sessions of
// `caucus.v1.cbor` convert that to CBOR. Includes no JSON header, because
// actors include this file.
#pragma once

#include "model/frames/frame.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// Decodes one WebSocket message, JSON or CBOR: an object or an array of
/// objects. Never throws. A command that cannot be read becomes a `bad_command`
/// with its `rid`, and the others are still read. A frame that is neither JSON
/// nor CBOR becomes one `bad_command` without `rid`. Ignores unknown fields.
/// An unknown op becomes `unknown_op`. This function also checks the bounds of
/// `model/limits.hpp`.
[[nodiscard]] frame::incoming decode_frame(std::string_view text);

/// `{"re":rid,"ok":{...}}`.
[[nodiscard]] std::string encode_reply(std::uint64_t rid,
                                       const frame::reply& reply);

/// `{"re":rid,"err":{"code","text","retry","retry_after_ms"}}`. Without `rid`,
/// an `error` event.
[[nodiscard]] std::string encode_failure(std::optional<std::uint64_t> rid,
                                         const frame::failure& why);

/// `{"ev":...}`.
[[nodiscard]] std::string encode_event(const frame::event& event);

/// The same as for a `frame::entry_event`, without a copy of the entry.
[[nodiscard]] std::string encode_event(const conv_id& conv,
                                       const conv_entry& entry);

/// The bytes that a row takes in a page, as JSON. Pages end by these sizes, so
/// a new field counts as soon as it is encoded.
[[nodiscard]] std::size_t encoded_size(const conv_id& conv,
                                       const conv_entry& entry);
[[nodiscard]] std::size_t encoded_size(const frame::conv_summary& row);
[[nodiscard]] std::size_t encoded_size(const frame::sync_row& row);

/// The names of all events that readers of the event feed may ask for.
[[nodiscard]] std::vector<std::string_view> feed_event_names();

} // namespace caucus::net
