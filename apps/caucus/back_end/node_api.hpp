// What imports and exports need of a node. Tests put a fake behind it.
#pragma once

#include <functional>
#include <iosfwd>
#include <stdexcept>
#include <string>

namespace caucus::cli {

/// The node has said no, so another try makes no sense.
struct node_refusal : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The reason is in this request, so the node may accept other ones.
struct bad_record : node_refusal {
  using node_refusal::node_refusal;
};

struct upload_details {
  std::string name{};
  std::string type{}; // such as image/png
  std::string conv{}; // empty: the avatar of `user`
  std::string user{};
};

/// Each function blocks. It throws `node_refusal`, or std::runtime_error if the
/// node stays away, with a text for the user.
struct node_api {
  /// Runs a JSON array of commands. Returns the array of their answers.
  std::function<std::string(const std::string& commands)> run{};
  /// Returns the file's id. `content` must be able to seek.
  std::function<std::string(const upload_details&, std::istream& content)>
    upload{};
  /// `path` is from `file.link`. Returns the type with which the node serves
  /// it.
  std::function<std::string(const std::string& path, std::ostream& into)>
    download{};
  /// Whether anybody can register.
  std::function<bool()> is_open_to_all{};
};

} // namespace caucus::cli
