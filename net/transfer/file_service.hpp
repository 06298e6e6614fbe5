// The interface through which uploads and downloads reach the node.
#pragma once

#include "model/error.hpp"
#include "model/files/upload_part.hpp"
#include "net/admission/client_address.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::net {

/// The file behind a signed address.
struct signed_file {
  std::string object; // its name in the file store
  std::uint64_t size = 0;
  std::string name{};
  std::string type{};
  std::chrono::seconds valid_for{0};
};

struct piece_request {
  std::string object;
  std::uint64_t offset = 0;
  std::size_t length = 0;
  caller from{};
};

struct file_answer {
  errc error = errc::none;
  std::string text{};       // of the error
  std::uint64_t offset = 0; // only from `call_part`: as in `part_offset`
  std::string bytes{};      // only from `read_piece`: all that were asked for
};

/// Thread safe. Each request calls `done` once, on any thread, unless the node
/// stops.
class file_service {
public:
  virtual ~file_service() = default;

  using on_answer = std::function<void(file_answer)>;

  [[nodiscard]] virtual std::uint64_t max_file() const = 0;

  /// Empty if the code is forged, or has expired.
  [[nodiscard]] virtual std::optional<signed_file>
  open_address(std::string_view code) const = 0;

  /// errc::conflict: the offset is wrong, or another request uses the part.
  /// errc::node_not_found: the part is lost, as when its node is out of reach.
  virtual void call_part(part_call call, on_answer done) = 0;

  /// errc::message_not_found: the store does not have the file.
  virtual void read_piece(piece_request request, on_answer done) = 0;
};

} // namespace caucus::net
