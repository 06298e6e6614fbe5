// What a node sends, as structs.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli::chat {

using nlohmann::json;

/// The kinds of entries in a conversation (protocol/messages.md).
enum class entry_kind : std::uint8_t {
  message,
  edited,
  deleted,
  reaction,
  pinned,
  closed,
  acted,
  member_added,
  member_removed,
  member_muted,
  updated,
  other, // from a newer version
};

using reaction_table = std::map<std::string, std::vector<std::string>>;

struct attached_file {
  std::string name{};
  std::uint64_t size = 0; // bytes
};

struct message_button {
  std::string id{};
  std::string label{};
};

struct winning_click {
  std::string by{}; // empty: nobody has decided
  std::string action{};
  std::string key{}; // the API key that has clicked
  std::int64_t ts = 0;
};

struct entry {
  entry_kind kind = entry_kind::message;
  std::string conv{};
  std::uint64_t seq = 0;
  std::string id{};    // decimal; unlike `seq`, unique even after a rollback
  std::int64_t ts = 0; // ms since 1970
  std::string from{};
  // -- messages; edits also have `text`
  std::string cid{};
  std::string text{};       // `body.text`, or else the body as JSON
  bool has_body = false;    // false: the edited message was deleted
  std::int64_t edited = 0;  // 0: never
  std::int64_t removed = 0; // time of the deletion; 0: not deleted
  std::string hook{};       // the name under which a hook has posted it
  bool imported = false;    // never counts as unread
  std::vector<attached_file> files{};
  bool pinned = false;
  reaction_table reactions{};
  std::uint64_t reply_to = 0; // 0: this is no reply
  bool thread_only = false;
  std::vector<std::string> participants{};
  /// Of a streamed message and its close: open, done, cancelled or failed.
  std::string stream{};
  std::vector<message_button> actions{};
  winning_click decided{};
  // -- messages with buttons, and clicks
  bool once = false;
  std::vector<std::uint64_t> counts{};
  // -- changes of the message `target`
  std::uint64_t target = 0;
  std::string reaction{};
  std::string action{}; // empty: a vote was taken back
  std::string key{};    // as in `winning_click`
  bool on = false;
  // -- changes of the group
  std::vector<std::string> members{};
  std::uint64_t remaining = 0; // members of a large group, after a removal
  std::string role{};          // empty: title and open changed
  std::string title{};
  std::string topic{}; // only a new one
  bool open = false;
  std::int64_t until = 0; // the end of a mute; 0: it was ended
};

/// Whether more text may come.
[[nodiscard]] inline bool is_open(const entry& message) noexcept {
  return message.stream == "open" && message.removed == 0;
}

/// A row of `conv.list`, `conv.info` or `sync`, or a page of history.
struct row {
  std::string conv{};
  std::string kind{}; // direct or group
  std::string title{};
  std::string peer{};
  std::uint64_t start = 0; // rises if the id goes to a new conversation
  std::uint64_t head = 0;
  std::uint64_t read = 0;
  std::uint64_t unread = 0;
  std::uint64_t members = 0;
  entry last{}; // `seq` 0: there is none
  std::vector<entry> messages{};
  std::uint64_t first_seq = 1;
  /// The entries that `messages` covers. `from_seq` 0: this is no page.
  std::uint64_t from_seq = 0;
  std::uint64_t to_seq = 0;
  std::vector<entry> unread_replies{}; // only `seq` and `from`
};

struct member {
  std::string user{};
  std::string role{};
  std::string status{};
  std::int64_t last_seen = 0; // ms since 1970; 0: never
};

struct profile {
  std::string user{};
  std::string name{};
};

struct failure {
  std::string code{};
  std::string text{};
  bool retry = false;
  std::uint64_t retry_after_ms = 0;
};

/// One object of a frame: an event, or an answer with `ok` or `err`. Fields
/// that the object does not have are empty.
struct packet {
  std::string ev{};                 // empty: this is an answer
  std::uint64_t re = 0;             // rid of an answer
  std::optional<failure> refused{}; // also set for the event `error`
  entry content{};                  // `conv`, `seq` and so on
  row info{};                       // of `conv.info` and `msg.history`
  std::string user{};
  std::string status{};
  std::uint64_t delivered = 0;
  std::uint64_t read = 0;
  std::vector<row> rows{};
  std::vector<entry> messages{};
  std::vector<member> people{}; // members, or rows of presence
  bool more = false;
  std::string next{};
  std::vector<std::string> gone{};
  std::string cursor{};
  bool partial = false; // a shard has not answered
  std::map<std::string, std::uint64_t> heads{};
  std::uint64_t within_ms = 0;
  std::uint64_t delay_ms = 0;
  std::string url{};
  std::string name{}; // of the event `profile`
  std::vector<profile> profiles{};
  std::string directory{}; // of `hello`; empty: the server has no profiles
  std::uint64_t cluster_version = 0; // of `hello`; 0 before Caucus 1.1
  // -- of the event `msg.appended`
  std::uint64_t offset = 0; // bytes
  std::string text{};
  bool checked = false; // of `msg.send`
};

/// Returns the objects of one frame, in order. Empty if the frame breaks the
/// protocol.
[[nodiscard]] std::optional<std::vector<packet>>
read_frame(std::string_view text);

} // namespace caucus::cli::chat
