// Encodes and decodes the items in a cluster link batch. The link actor does
// this instead of CAF's network thread, so that sizes are known before sending
// and a malformed item closes only that link.
//
// Layout: kind (u8), request number (u64), required version (u8), content
// length (u32), content. This framing never changes, so a node can skip items
// that it does not support.
#pragma once

#include "actors/cluster/link/link_item_kind.hpp"
#include "actors/messages/type_ids.hpp"
#include "model/error.hpp"
#include "model/limits.hpp"
#include "model/version.hpp"
#include "support/bytes.hpp"

#include <caf/all.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace caucus {

struct link_item {
  link_item_kind kind = link_item_kind::post;
  std::uint64_t number = 0; // 0 for a one-way message
  caf::message message;     // a caf::error if `kind` is `error`
  /// The item has a kind, type, value or field that this node does not support.
  /// `message` is then empty.
  bool is_unknown = false;
};

/// Encodes the messages (items) of one batch for a peer node.
class link_items_writer {
public:
  link_items_writer() = default;
  /// `version` is the highest version that both nodes support.
  explicit link_items_writer(version_number version) : version_(version) {}

  /// Appends an item and returns its size in bytes. If the peer could not
  /// accept the item, appends nothing and returns 0; see `rejection`.
  std::size_t add(link_item_kind kind, std::uint64_t number,
                  const caf::message& message,
                  std::size_t bytes_max = limits::link_item_bytes_max) {
    content_.clear();
    const auto needed = encode_link_message(message, content_);
    if (!needed)
      rejection_ = errc::internal;
    else if (*needed > version_)
      rejection_ = errc::upgrade_pending;
    else if (frame_bytes + content_.size() > bytes_max)
      rejection_ = errc::too_large;
    else
      return put(kind, number, *needed);
    return 0;
  }

  /// The reason why `add` rejected a message.
  [[nodiscard]] errc rejection() const noexcept { return rejection_; }

  std::size_t add_error(std::uint64_t number, errc code,
                        const std::string& text) {
    content_.assign(1, static_cast<char>(code)).append(text);
    return put(link_item_kind::error, number, first_version);
  }

  /// Removes the last message from the batch. `bytes` is its encoded size.
  void remove_last(std::size_t bytes) { bytes_.resize(bytes_.size() - bytes); }

  /// Returns all bytes, and starts with an empty buffer.
  [[nodiscard]] std::string take() {
    auto result = bytes_; // a copy, so that the buffer keeps its memory
    bytes_.clear();
    return result;
  }

private:
  static constexpr std::size_t frame_bytes = 1 + 8 + 1 + 4;

  std::size_t put(link_item_kind kind, std::uint64_t number,
                  version_number needed) {
    byte_writer out{bytes_};
    out.u8(static_cast<std::uint8_t>(kind));
    out.u64(number);
    out.u8(needed);
    out.bytes(content_);
    return frame_bytes + content_.size();
  }

  version_number version_ = newest_version;
  errc rejection_ = errc::none;
  std::string content_; // scratch buffer for the current item
  std::string bytes_;
};

/// Decodes the messages (items) of one batch. The bytes come from another node,
/// so they are fully validated.
class link_items_reader {
public:
  /// `version` is the highest version that this node supports.
  explicit link_items_reader(const std::string& bytes,
                             version_number version = newest_version)
    : source_(bytes), version_(version) {}

  /// Reads the next item. False at the end, or if the rest is malformed.
  [[nodiscard]] bool next(link_item& into) {
    if (source_.done())
      return false;
    into.kind = static_cast<link_item_kind>(source_.u8());
    into.number = source_.u64();
    const auto needed = source_.u8();
    const auto content = source_.bytes();
    if (!source_.ok())
      return false;
    auto message = needed <= version_ ? read(into.kind, content) : std::nullopt;
    into.is_unknown = !message;
    into.message = std::move(message).value_or(caf::message{});
    return true;
  }

  /// After `next` returned false: whether all items were well-formed.
  [[nodiscard]] bool ok() const noexcept { return source_.ok(); }

private:
  static std::optional<caf::message> read(link_item_kind kind,
                                          std::string_view content) {
    switch (kind) {
      case link_item_kind::post:
      case link_item_kind::request:
      case link_item_kind::response: return decode_link_message(content);
      case link_item_kind::error: return read_error(content);
    }
    return std::nullopt;
  }

  /// An unknown error code becomes errc::internal, and keeps its text.
  static std::optional<caf::message> read_error(std::string_view content) {
    if (content.empty())
      return std::nullopt;
    auto code = errc::internal;
    (void)from_integer(static_cast<std::uint8_t>(content.front()), code);
    return caf::make_message(
      caf::make_error(code, std::string{content.substr(1)}));
  }

  byte_reader source_;
  version_number version_;
};

} // namespace caucus
