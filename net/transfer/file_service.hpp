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

/// The file that a signed download URL refers to.
struct signed_file {
  std::string object; // its name in the file store
  std::uint64_t size = 0;
  std::string name{};
  std::string type{};
  std::chrono::seconds valid_for{0};
};

struct piece_request {
  std::string object;
  std::uint64_t size = 0; // of the whole file
  std::uint64_t offset = 0;
  std::size_t length = 0;
  caller from{};
};

struct file_response {
  errc error = errc::none;
  std::string text{};       // error message
  std::uint64_t offset = 0; // `call_part` only: see `part_offset`
  std::string bytes{};      // `read_piece` only: the full requested range
};

/// Thread safe. Each request calls `done` once, on any thread, unless the node
/// stops.
class file_service {
public:
  virtual ~file_service() = default;

  using on_response = std::function<void(file_response)>;

  [[nodiscard]] virtual std::uint64_t max_file() const = 0;

  /// Verifies a download URL's signed code. Returns nothing if it is invalid or
  /// expired.
  [[nodiscard]] virtual std::optional<signed_file>
  open_address(std::string_view code) const = 0;

  /// Runs an operation on a partial upload. Fails with errc::conflict if the
  /// offset is wrong or another request is using the upload, and with
  /// errc::node_not_found if the upload is lost or its node is unreachable.
  virtual void call_part(part_call call, on_response done) = 0;

  /// Reads and verifies a byte range. Fails with errc::message_not_found if the
  /// file is missing, and with errc::conflict if it is damaged.
  virtual void read_piece(piece_request request, on_response done) = 0;
};

} // namespace caucus::net
