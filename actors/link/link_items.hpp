// Encodes and decodes the items of a link's batch. The link does this, not
// CAF's network thread, so it knows the size before it sends, and a malformed
// item ends only the link.
#pragma once

#include "actors/messages/type_ids.hpp"
#include "model/error.hpp"
#include "model/limits.hpp"

#include <caf/all.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace caucus {

/// Numbers are on the wire: never renumber.
enum class link_item_kind : std::uint8_t {
  post = 1,    // no answer wanted
  request = 2, // answered by `answer` or `error` of the same number
  answer = 3,
  error = 4, // errc and text instead of a message
};

struct link_item {
  link_item_kind kind = link_item_kind::post;
  std::uint64_t number = 0; // 0: a post
  caf::message message;     // in `error`: a caf::error
};

/// Encodes items, one after the other.
class link_items_writer {
public:
  /// Adds an item and returns its size in bytes. Returns 0 and adds nothing if
  /// it has more than `bytes_max`, which would make the peer cut the link, or
  /// if the message cannot be encoded. Both are bugs of the message's sender.
  std::size_t add(link_item_kind kind, std::uint64_t number,
                  const caf::message& message,
                  std::size_t bytes_max = limits::link_item_bytes_max) {
    const auto bytes
      = put(kind, number, [&](auto& sink) { return message.save(sink); });
    if (bytes <= bytes_max)
      return bytes;
    remove_last(bytes);
    return 0;
  }

  std::size_t add_error(std::uint64_t number, errc code,
                        const std::string& text) {
    return put(link_item_kind::error, number, [&](auto& sink) {
      return sink.value(static_cast<std::uint8_t>(code)) && sink.value(text);
    });
  }

  /// Removes the last item, which has this size.
  void remove_last(std::size_t bytes) { bytes_.resize(bytes_.size() - bytes); }

  /// Returns all bytes, and starts with an empty buffer.
  [[nodiscard]] std::string take() {
    std::string result{reinterpret_cast<const char*>(bytes_.data()),
                       bytes_.size()};
    bytes_.clear();
    return result;
  }

private:
  template <class Save>
  std::size_t put(link_item_kind kind, std::uint64_t number, Save save) {
    const auto before = bytes_.size();
    caf::binary_serializer sink{nullptr, bytes_};
    if (!sink.value(static_cast<std::uint8_t>(kind)) || !sink.value(number)
        || !save(sink))
      bytes_.resize(before);
    return bytes_.size() - before;
  }

  caf::byte_buffer bytes_;
};

/// Decodes items. The bytes come from another node, so all of it is checked.
class link_items_reader {
public:
  explicit link_items_reader(const std::string& bytes)
    : source_(nullptr, bytes.data(), bytes.size()) {}

  /// Reads the next item. False at the end, or if the rest is malformed.
  [[nodiscard]] bool next(link_item& into) {
    if (!ok_ || source_.remaining() == 0)
      return false;
    std::uint8_t kind = 0;
    ok_ = source_.value(kind) && source_.value(into.number);
    into.kind = static_cast<link_item_kind>(kind);
    switch (into.kind) {
      case link_item_kind::post:
      case link_item_kind::request:
      case link_item_kind::answer:
        ok_ = ok_ && into.message.load(source_);
        break;
      case link_item_kind::error: ok_ = ok_ && load_error(into.message); break;
      default: ok_ = false;
    }
    return ok_;
  }

  /// After `next` returned false: whether all items were well-formed.
  [[nodiscard]] bool ok() const noexcept { return ok_; }

private:
  bool load_error(caf::message& into) {
    std::uint8_t code = 0;
    errc why = errc::none;
    std::string text;
    if (!source_.value(code) || !source_.value(text)
        || !from_integer(code, why))
      return false;
    into = caf::make_message(caf::make_error(why, std::move(text)));
    return true;
  }

  caf::binary_deserializer source_;
  bool ok_ = true;
};

} // namespace caucus
