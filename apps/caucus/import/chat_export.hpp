// The data that `caucus import` takes from other chat systems, and its readers.
// All ids derive from the export's ids, so a second import creates no
// duplicates.
//
// A reader decides nothing about accounts or members, and counts no messages.
// It names people by their keys, and passes on one `old_record` for each
// message.
#pragma once

#include "apps/caucus/import/people_directory.hpp"
#include "apps/caucus/import/source_files.hpp"

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace caucus::cli {

enum class room_kind {
  direct, // one or two members
  chat,   // several people; only the source can name an owner
  private_channel,
  public_channel,
  unlisted, // the source has messages, but does not say whose they are
};

struct old_room {
  room_kind kind = room_kind::chat;
  std::string name{};  // a group's id in Caucus is `a:` and this name
  std::string title{}; // empty: none
  bool is_titled_by_members = false;
  std::string team{}; // if there are several, the titles name them
  // Keys of people:
  std::set<std::string> members{};
  std::set<std::string> authors{};
  std::set<std::string> owners{};
  std::string topic{};
};

struct old_reaction {
  std::string code{};   // such as `+1`
  std::string person{}; // a key
};

/// The post's text has a line `[name]`, which goes if the file arrives.
struct old_file {
  std::string path{}; // for `chat_export::open_file`
  std::string name{};
  std::string type{};      // empty: the name tells it
  std::uint64_t width = 0; // pixels; 0: unknown
  std::uint64_t height = 0;
};

struct old_post {
  std::string author{};  // a person's key,
  std::string program{}; // or else the name of a program
  std::uint64_t ts = 0;  // ms since 1970
  std::string cid{};
  std::string text{};                  // Markdown, valid UTF-8
  std::vector<std::string> mentions{}; // keys of people
  std::vector<old_reaction> reactions{};
  bool is_pinned = false;
  std::string parent_cid{}; // the first message of its thread; empty: no reply
  bool is_in_room = false;  // a reply that was also sent to the room
  // -- only if the message has more than a text
  std::string body{}; // a JSON object
  std::vector<old_file> files{};
};

/// A message that Caucus does not take. The summary shows the reason.
struct left_out {
  std::string reason;
};

using old_record = std::variant<old_post, left_out>;

/// How often each reason occurs.
using reason_counts = std::map<std::string, std::uint64_t>;

/// Reasons that several readers have.
namespace reasons {
inline constexpr const char* notice = "system messages, such as joins";
inline constexpr const char* no_text = "messages without text";
inline constexpr const char* copy = "duplicate messages";
inline constexpr const char* outdated
  = "deleted messages, and earlier versions of edited ones";
inline constexpr const char* too_large = "messages of more than 1 MiB";
inline constexpr const char* files = "files (only their names are imported)";
inline constexpr const char* bodies
  = "oversized or invalid message bodies (their text is imported)";
inline constexpr const char* refused = "rejected by the node";
} // namespace reasons

/// Lines for the summary. Keeps `limits::summary_lines_max`, and counts all.
struct line_list {
  void add(std::string line);

  std::vector<std::string> lines{};
  std::uint64_t count = 0;
};

/// Valid UTF-8 of at most `max` bytes, with blanks for control characters.
/// Empty if nothing of it is visible.
[[nodiscard]] std::string make_label(std::string_view text, std::size_t max);

/// An export of another chat system, or the system itself.
class chat_export {
public:
  using sink = std::function<void(old_record)>;

  chat_export() = default;
  virtual ~chat_export() = default;
  chat_export(const chat_export&) = delete;
  chat_export& operator=(const chat_export&) = delete;

  /// Calls `take` once for each message of `rooms[room]`. Posts come oldest
  /// first.
  virtual void read(std::size_t room, const sink& take) = 0;

  /// A group has one short topic. Counts what does not fit.
  void choose_topic(old_room& room, std::string_view topic,
                    std::string_view purpose);

  people_directory people{};
  std::vector<old_room> rooms{};
  file_opener open_file = [](const std::string&) { return nullptr; };
  /// Entries of the source's list of people that are not in `people`.
  reason_counts people_left_out{};
  /// What Caucus does not take, apart from people, rooms and messages.
  reason_counts extras_left_out{};
  /// Files and lines that cannot be read, each with the reason.
  line_list unreadable{};
  /// People who do not get the id that they wanted.
  line_list changed_ids{};

  // How much of the messages was read, in `unit`.
  std::string unit{};
  std::uint64_t done = 0;
  std::uint64_t total = 0;

protected:
  /// Call it when all people are known.
  void assign_ids(const id_options& ids);
};

// The functions below throw std::runtime_error with a text for the user.

// -- Slack and Mattermost -----------------------------------------------------

/// The files of a zip archive, or those of a test.
struct file_source {
  std::vector<std::string> names{};
  /// Returns the content of `names[file]`, or throws the reason.
  std::function<std::string(std::size_t file)> read{};
};

/// Throws if the files are much larger than the archive.
[[nodiscard]] file_source open_zip(const std::string& path);

/// Throws if this is not an export of Slack, or if a list of people or
/// conversations cannot be read.
[[nodiscard]] std::unique_ptr<chat_export> open_slack(file_source files,
                                                      const id_options& ids);

/// Throws if this is not an export of Mattermost. `file` must outlive the
/// result.
[[nodiscard]] std::unique_ptr<chat_export>
open_mattermost(std::istream& file, const id_options& ids);

// -- Redis --------------------------------------------------------------------

/// A reply of Redis. Numbers come as text. Empty if the key does not exist.
struct redis_answer {
  std::string text{};
  std::vector<redis_answer> list{};
};

/// Runs one command.
using redis_runner
  = std::function<redis_answer(const std::vector<std::string>& command)>;

/// Where other programs keep their messages.
struct redis_layout {
  std::string match = "chat:room:*"; // keys of rooms
  std::string user_field = "user";
  std::string text_field = "msg";
};

/// Connects to `redis://[[USER]:PASSWORD@]HOST[:PORT][/DB]`.
[[nodiscard]] redis_runner connect_redis(const std::string& url);

/// Throws if no key matches.
[[nodiscard]] std::unique_ptr<chat_export>
open_redis(redis_runner run, redis_layout layout, const id_options& ids);

} // namespace caucus::cli
