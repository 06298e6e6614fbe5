// Builds and parses file ids.
#include "model/files/file.hpp"

#include "support/bytes.hpp"
#include "support/encoding/base64.hpp"

#include <charconv>

namespace caucus {

namespace {

std::uint16_t read_id_digits(std::string_view id, std::size_t begin,
                             std::size_t end) noexcept {
  std::uint16_t number = 0;
  if (id.size() >= end)
    std::from_chars(id.data() + begin, id.data() + end, number, 16);
  return number;
}

} // namespace

file_id make_file_id(shard_id shard, node_id node, std::string_view random) {
  static_assert(limits::shard_count <= 256,
                "a shard number must fit in one byte");
  std::string place;
  append_big_endian(place, shard.value(), 1);
  append_big_endian(place, node.value(), 2);
  return file_id{to_hex(place.append(random)).substr(0, file_id_size)};
}

bool valid_file_id(std::string_view id) noexcept {
  return id.size() == file_id_size
         && id.find_first_not_of("0123456789abcdef") == std::string_view::npos
         && read_id_digits(id, 0, 2) < limits::shard_count;
}

shard_id shard_of(const file_id& id) noexcept {
  return shard_id{read_id_digits(id.value(), 0, 2)};
}

node_id node_of(const file_id& id) noexcept {
  return node_id{read_id_digits(id.value(), 2, 6)};
}

bool is_avatar_type(std::string_view type) noexcept {
  return type == "image/png" || type == "image/jpeg" || type == "image/webp"
         || type == "image/gif";
}

std::string object_name(const file_id& id, std::string_view sha256) {
  return std::string{sha256} + '-' + id.value();
}

} // namespace caucus
