// Registers our message types and error codes with CAF.
#include "actors/messages/type_ids.hpp"

#include "support/codec.hpp"

#include <caf/io/middleman.hpp>

#include <string_view>
#include <type_traits>

// CAF writes our messages to a link with the bytes of support/codec.hpp. A new
// message that crosses links needs a type id (type_ids.hpp), a line in
// link_actor and a case in link_target.cpp. Its fields may change only as
// support/codec.hpp allows.

namespace caucus {

/// A message of ours. CAF itself writes actor handles and error codes.
template <class T>
concept own_message = caf::type_id<T>::value >= caf::id_block::caucus::begin
                      && !caf::is_actor_handle<T>::value && !std::is_enum_v<T>;

[[gnu::noinline]] static bool refuse(caf::load_inspector& f) {
  f.emplace_error(caf::sec::invalid_argument, "a message is malformed");
  return false;
}

/// Whether one of the handlers takes a `T`, or answers with one.
template <class T, class Handler>
constexpr bool handles = false;
template <class T, class... Out, class... In>
constexpr bool
  handles<T, caf::result<Out...>(In...)> = ((std::is_same_v<T, Out> || ...)
                                            || (std::is_same_v<T, In> || ...));
template <class T, class... Handlers>
constexpr bool
  handles<T, caf::typed_actor<Handlers...>> = (handles<T, Handlers> || ...);

/// Only these messages can be written and read. So no peer can make this node
/// decode any other.
template <class T>
constexpr bool crosses_links
  = (handles<T, link_actor>) || (handles<T, link_peer_actor>)
    || (handles<T, gate_actor>) || (std::is_same_v<T, link_forward>);

/// Encodes a message with support/codec.hpp, and passes it to CAF as one
/// string.
template <class T>
struct message_access {
  static bool apply(caf::binary_serializer& sink,
                    T& message) requires crosses_links<T> {
    std::string bytes;
    bytes.reserve(256); // enough for most messages
    encoder{bytes}.put_last(message);
    if constexpr (std::is_same_v<T, frame::reply>) // not part of the variant
      encoder{bytes}.put(message.units);
    return sink.value(bytes);
  }

  static bool apply(caf::binary_deserializer& source,
                    T& message) requires crosses_links<T> {
    std::size_t size = 0;
    if (!source.begin_sequence(size) || size > source.remaining())
      return refuse(source);
    decoder fields{{reinterpret_cast<const char*>(source.current()), size}};
    source.skip(size);
    fields.get_last(message);
    if constexpr (std::is_same_v<T, frame::reply>)
      fields.get(message.units);
    return fields.done() || refuse(source);
  }

  /// For CAF's own log lines.
  static bool apply(caf::detail::stringification_inspector& text, T&) {
    return text.value(caf::type_name_v<T>);
  }

  /// Links use none of CAF's other formats.
  static bool apply(auto&, T&) { return false; }
};

} // namespace caucus

template <caucus::own_message T>
struct caf::inspector_access<T> : caucus::message_access<T> {};

namespace caucus {

bool from_string(caf::string_view text, errc& code) {
  return from_string(std::string_view{text.data(), text.size()}, code);
}

bool from_integer(std::uint8_t value, errc& code) {
  if (value > errc_max)
    return false;
  code = static_cast<errc>(value);
  return true;
}

errc to_errc(const caf::error& why) noexcept {
  if (!why)
    return errc::none;
  if (why.category() == caf::type_id_v<errc>)
    return static_cast<errc>(why.code());
  // An actor that died with a promise may have done the work: outcome unknown.
  if (why == caf::sec::request_timeout || why == caf::sec::broken_promise)
    return errc::timeout;
  if (why == caf::sec::request_receiver_down)
    return errc::unavailable;
  return errc::internal;
}

std::string text_of(const caf::error& why) {
  if (!why || why.category() != caf::type_id_v<errc>)
    return {};
  auto context = why.context();
  if (!context.match_elements<std::string>())
    return {};
  return context.get_as<std::string>(0);
}

void init_meta_objects() {
  caf::core::init_global_meta_objects();
  caf::io::middleman::init_global_meta_objects();
  caf::init_global_meta_objects<caf::id_block::caucus>();
}

} // namespace caucus
