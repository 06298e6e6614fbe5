// The Redis schema: keys, pub/sub topics and message JSON. See also README.md.
#pragma once

#include "apps/caucus-redis/redis_connection.hpp"
#include "model/frames/frame.hpp"
#include "model/time.hpp"
#include "support/encoding/json_writer.hpp"

#include <string>
#include <string_view>

namespace caucus::redis {

// Pub/sub topics. `messages` and `member_add` come from docs/case_study.md.

inline constexpr const char* topic_messages = "messages";     // a new message
inline constexpr const char* topic_room_add = "room_add";     // a new room
inline constexpr const char* topic_member_add = "member_add"; // who is online
inline constexpr const char* topic_presence = "presence"; // away, offline, ...
inline constexpr const char* topic_typing = "typing";

/// Maps a conversation ID to a room name: `a:123` becomes `123`, and
/// `d:ann:bob` is unchanged. Empty if this server does not support the ID.
[[nodiscard]] std::string room_of(const conv_id& conv);
[[nodiscard]] conv_id conv_of(std::string_view room);
[[nodiscard]] conv_kind kind_of(std::string_view room) noexcept;

/// Milliseconds since 1970 UTC.
[[nodiscard]] inline unix_ms now_ms() {
  return in_ms(std::chrono::system_clock::now().time_since_epoch());
}

[[nodiscard]] std::uint64_t number_of(const response& response) noexcept;
/// Converts a message's sorted-set score, which is Unix time in fractional
/// seconds, to milliseconds.
[[nodiscard]] unix_ms ms_of(const std::string& score);

// -- messages -----------------------------------------------------------------

/// Encodes a message as `{"user":"bob","msg":"Hello","cid":"c1"}`. Adds the
/// client's `body` if it contains more than text.
[[nodiscard]] std::string write_message(const user_id& from,
                                        const frame::msg_send& message);

/// Decodes a stored message, which another application may have written.
[[nodiscard]] conv_entry read_message(std::string_view json, message_seq seq,
                                      unix_ms ts);

/// Parses the result of `script_page`.
[[nodiscard]] frame::history_page
read_page(const conv_id& conv, const std::vector<response>& page, bool forward);

/// Parses one room's summary from the result of `script_rooms`.
[[nodiscard]] frame::conv_summary read_row(const user_id& user,
                                           const response& row);

/// Builds one conversation's part of a `sync` response. It has no messages,
/// only a seq range that shows where the client must resume.
[[nodiscard]] frame::sync_row empty_sync_row(frame::conv_summary summary,
                                             std::optional<message_seq> since);

[[nodiscard]] presence_status status_of(std::string_view name) noexcept;

// -- Lua scripts, which Redis runs atomically with `EVAL` ---------------------

/// The command that runs a script. Its first argument is the user.
[[nodiscard]] command eval(const std::string& script, const user_id& user,
                           command arguments);

/// Unwraps a script's reply, a pair of the number of values accessed and the
/// result. Returns the result with `rows` set, and with `error` if the script
/// returned an error code.
[[nodiscard]] response read_script_response(response got);

extern const std::string script_send, script_page, script_create, script_rooms,
  script_members, script_hello, script_mark, script_typing, script_show;

} // namespace caucus::redis
