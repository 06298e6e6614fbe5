// The node interface used by imports and exports. Tests substitute a fake.
#pragma once

#include <functional>
#include <future>
#include <iosfwd>
#include <stdexcept>
#include <string>

namespace caucus::cli {

/// The node rejected the request, and a retry would not help.
struct node_rejection : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The request itself is invalid, so other requests may still succeed.
struct bad_record : node_rejection {
  using node_rejection::node_rejection;
};

/// The server keeps failing, for example on a damaged block of its database.
struct server_failure : node_rejection {
  using node_rejection::node_rejection;
};

struct upload_details {
  std::string name{};
  std::string type{}; // such as image/png
  std::string conv{}; // empty: the avatar of `user`
  std::string user{};
};

/// All functions but `start` block. They throw `node_rejection`, or
/// std::runtime_error if the node stays unavailable, with a user-facing
/// message.
struct node_api {
  /// Runs a JSON array of commands. Returns the array of responses.
  std::function<std::string(const std::string& commands)> run{};
  /// Returns the file ID. `content` must be seekable.
  std::function<std::string(const upload_details&, std::istream& content)>
    upload{};
  /// Downloads a `path`, such as one that the `file.link` command returned.
  /// Returns its content type. Throws `node_rejection` for any failure while
  /// the node is otherwise available.
  std::function<std::string(const std::string& path, std::ostream& into)>
    download{};
  /// Whether registration is open to anyone.
  std::function<bool()> is_open_to_all{};
  /// Like `run`, but in the background. Concurrent requests are unordered. It
  /// retries only for the first command, so the caller must resend later ones
  /// that fail. Optional.
  std::function<std::future<std::string>(std::string commands)> start{};
};

} // namespace caucus::cli
