// Requests for partial uploads ("parts"). A partial upload is stored on the
// disk of the node whose number is in the file id.
#pragma once

#include "model/files/file.hpp"
#include "model/ids.hpp"
#include "model/version.hpp"

#include <cstdint>
#include <string>

namespace caucus {

enum class part_op : std::uint8_t {
  read_offset = 0,
  append = 1,
  /// Writes the completed upload to the file store and commits its new state.
  finish = 2,
  remove = 3,
  last = remove,
};

/// A request to the node that holds a partial upload. The sender has already
/// checked that the upload exists and belongs to `user`.
struct part_call {
  part_op op = part_op::read_offset;
  file_id id{};
  user_id user{};
  std::uint64_t size = 0;   // the total file size
  std::uint64_t offset = 0; // only for append: where `bytes` begin
  std::string bytes{};
};

/// The offset at which the client must resume its upload. It equals the file
/// size only in the response to `finish`, because clients of the tus upload
/// protocol treat that value as success.
struct part_offset {
  std::uint64_t bytes = 0;
};

} // namespace caucus
