// Uploaded files: their ids, their rows, and how messages name them
// (docs/internals/decisions/0061-the-life-of-a-file.md). The structs are on
// disk, so the rule of support/codec.hpp holds.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

namespace caucus {

/// 32 hex digits in lower case: 2 for the shard of the row, 4 for the node that
/// collects the bytes, and 26 random ones. Never used twice.
using file_id = strong_id<std::string, struct file_tag>;

inline constexpr std::size_t file_id_size = 32;

/// Uses the first 13 bytes of `random`.
[[nodiscard]] file_id make_file_id(shard_id shard, node_id node,
                                   std::string_view random);
[[nodiscard]] bool valid_file_id(std::string_view id) noexcept;

/// These two need a valid id.
[[nodiscard]] shard_id shard_of(const file_id& id) noexcept;
[[nodiscard]] node_id node_of(const file_id& id) noexcept;

/// The file's name in the store. `sha256`: 64 hex digits.
[[nodiscard]] std::string object_name(const file_id& id,
                                      std::string_view sha256);

/// What the sender of a message says about one of its files.
struct file_ref {
  file_id id{};
  std::uint32_t width = 0; // pixels; 0: not said
  std::uint32_t height = 0;
  std::string preview{}; // a ThumbHash in base64
  file_id thumbnail{};   // another upload; may be empty

  static constexpr std::tuple added_fields{
    added_field{&file_ref::thumbnail, 3}};

  bool operator==(const file_ref&) const = default;
};

/// A file of a message: a `file_ref`, with the facts from the file's row.
struct attachment {
  file_id id{};
  std::string name{};
  std::string type{};
  std::uint64_t size = 0; // bytes
  std::string sha256{};   // 64 hex digits
  std::uint32_t width = 0;
  std::uint32_t height = 0;
  std::string preview{};
  file_id thumbnail{};

  static constexpr std::tuple added_fields{
    added_field{&attachment::thumbnail, 3}};

  bool operator==(const attachment&) const = default;
};

/// A file never returns to `begun`, `stored` or `attached`. Numbers are on
/// disk: never renumber.
enum class file_state : std::uint8_t {
  begun = 0,
  stored = 1,   // its object is durable
  attached = 2, // to one message, or as one avatar
  released = 3, // waits for the collector
  /// Collected while a put may have been under way. It is released once more.
  collected = 4,
  last = collected,
};

/// In the shard of its conversation, or else of its owner.
struct file_row {
  file_id id{};
  user_id owner{};        // has uploaded it, and pays for it
  conv_id conv{};         // empty: it can only be the owner's avatar
  std::uint64_t size = 0; // bytes
  std::string name{};
  std::string type{};
  /// When it is released, if it is `begun`, `stored` or `collected`.
  unix_ms expires_ms = 0;
  file_state state = file_state::begun;
  std::string sha256{};     // empty: unknown, and no put has started
  unix_ms put_until_ms = 0; // 0: no put is under way
  message_seq seq{};        // the entry of `conv` that has attached it
  log_index released_by{};
  std::string cid{};   // of `file.begin`; may be empty
  file_id thumbnail{}; // is released with this file

  static constexpr std::tuple added_fields{
    added_field{&file_row::thumbnail, 3}};

  [[nodiscard]] bool is_released() const noexcept {
    return state >= file_state::released;
  }
  bool operator==(const file_row&) const = default;
};

[[nodiscard]] bool is_avatar_type(std::string_view type) noexcept;

inline constexpr const char* avatar_types_text
  = "an avatar must be a PNG, JPEG, WebP or GIF image";
inline constexpr const char* unknown_file_text
  = "the upload does not exist, or has expired";

} // namespace caucus
