// The data that `caucus import` takes from other chat systems, and its readers.
// All ids derive from the export's ids, so a second import creates no
// duplicates.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace caucus::cli {

struct old_person {
  std::string user; // the id in Caucus
  std::string name{};
  bool disabled = false;
  std::string password_hash{}; // Argon2id, as auth/password.cpp makes it
};

struct old_room {
  std::string conv; // the id in Caucus
  std::string title{};
  std::vector<std::string> members{};
  bool open = false;
  std::string owner{}; // one of `members`, or empty
};

struct old_post {
  std::string from{};
  std::int64_t ts = 0; // ms since 1970
  std::string cid{};
  std::string text{};
  std::vector<std::string> mentions{};
  // -- replies only
  std::string parent_cid{};
  std::string parent_text{}; // its first words
  // -- only if the message has more than a text
  std::string body{}; // JSON
};

/// Which field of a person becomes the user's id.
enum class id_source { name, email, id };

/// Returns the wanted field if it is a valid user id. Otherwise falls back to
/// `name`, then to `id`, which is valid unless the export is broken.
[[nodiscard]] std::string choose_user_id(id_source wanted,
                                         const std::string& name,
                                         const std::string& email,
                                         const std::string& id);

/// Cuts the text to at most `max` bytes, between two characters.
[[nodiscard]] std::string cut_text(std::string text, std::size_t max);

/// The beginning of a message, to quote it in replies.
[[nodiscard]] std::string first_words(const std::string& text);

/// An export of another chat system, or the system itself.
class chat_export {
public:
  using sink = std::function<void(old_post)>;

  chat_export() = default;
  virtual ~chat_export() = default;
  chat_export(const chat_export&) = delete;
  chat_export& operator=(const chat_export&) = delete;

  /// Reads all messages of `rooms[room]`, oldest first.
  virtual void read(std::size_t room, const sink& take) = 0;

  std::vector<old_person> people{};
  std::vector<old_room> rooms{};
  /// What Caucus does not take, and how often it occurs.
  std::map<std::string, std::uint64_t> left_out{};
  /// Whether people still write in the old system. If so, an import takes only
  /// the messages that are newer than those of the last import.
  bool is_live = false;

  // How much of the messages was read, in `unit`.
  std::string unit{};
  std::uint64_t done = 0;
  std::uint64_t total = 0;
};

// The functions below throw std::runtime_error with a text for the user.

// -- Slack and Mattermost -----------------------------------------------------

/// The files of a zip archive, or those of a test.
struct file_source {
  std::vector<std::string> names{};
  std::function<std::string(const std::string& name)> read{};
};

[[nodiscard]] file_source open_zip(const std::string& path);

/// Throws if this is not an export of Slack.
[[nodiscard]] std::unique_ptr<chat_export> open_slack(file_source files,
                                                      id_source ids);

/// Throws if this is not an export of Mattermost. `file` must outlive the
/// result.
[[nodiscard]] std::unique_ptr<chat_export> open_mattermost(std::istream& file,
                                                           id_source ids);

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
[[nodiscard]] std::unique_ptr<chat_export> open_redis(redis_runner run,
                                                      redis_layout layout);

} // namespace caucus::cli
