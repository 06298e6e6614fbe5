// Registers our message types and error codes with CAF.
#include "actors/messages/type_ids.hpp"

#include "actors/runtime/meta_objects.hpp"
#include "support/bytes.hpp"
#include "support/codec.hpp"

#include <caf/io/middleman.hpp>

#include <array>
#include <string_view>
#include <type_traits>
#include <utility>

// Messages between nodes are encoded with support/codec.hpp. A new message
// needs an id in wire_ids.hpp, a signature in link_actor, and a case in
// link_target.cpp.

namespace caucus {

/// A Caucus message type. Excludes actor handles and error codes, which CAF
/// serialises itself.
template <class T>
concept own_message = caf::type_id<T>::value >= wire_ids_begin
                      && !caf::is_actor_handle<T>::value && !std::is_enum_v<T>;

[[gnu::noinline]] static bool reject(caf::load_inspector& f) {
  f.emplace_error(caf::sec::invalid_argument, "malformed message");
  return false;
}

/// Whether any of the handlers accepts or returns a `T`.
template <class T, class Handler>
constexpr bool handles = false;
template <class T, class... Out, class... In>
constexpr bool
  handles<T, caf::result<Out...>(In...)> = ((std::is_same_v<T, Out> || ...)
                                            || (std::is_same_v<T, In> || ...));
template <class T, class... Handlers>
constexpr bool
  handles<T, caf::typed_actor<Handlers...>> = (handles<T, Handlers> || ...);

/// Handshake and link protocol messages, the only types that CAF's remoting
/// carries directly. They can be sent before the nodes have negotiated a
/// version, so the decoder skips unknown fields.
template <class T>
constexpr bool is_carried_by_caf
  = (handles<T, link_peer_actor>) || (handles<T, gate_actor>);

/// Encodes a message with support/codec.hpp, and passes it to CAF as one
/// string.
template <class T>
bool save_for_caf(caf::binary_serializer& sink, const void* message) {
  std::string bytes;
  encoder{bytes}.put_last(*static_cast<const T*>(message));
  return sink.value(bytes);
}

template <class T>
bool load_for_caf(caf::binary_deserializer& source, void* message) {
  std::size_t size = 0;
  if (!source.begin_sequence(size) || size > source.remaining())
    return reject(source);
  decoder fields{{reinterpret_cast<const char*>(source.current()), size}};
  source.skip(size);
  fields.get_last(*static_cast<T*>(message));
  return fields.done() || reject(source);
}

namespace {

/// The encoder and decoder for one message type id. Both are null for an unused
/// id.
struct wire_codec {
  version_number (*encode)(const caf::message&, std::string&) = nullptr;
  std::optional<caf::message> (*decode)(std::string_view) = nullptr;
};

template <class T>
version_number encode_as(const caf::message& message, std::string& out) {
  const auto& content = message.get_as<T>(0);
  encoder to{out};
  to.put_last(content);
  // The rate-limit cost (`units`) is not part of the reply variant, so it is
  // encoded separately.
  if constexpr (std::is_same_v<T, frame::reply>)
    to.put(content.units);
  return is_carried_by_caf<T> ? first_version : to.version();
}

template <class T>
std::optional<caf::message> decode_as(std::string_view bytes) {
  // Decode in place: with a local T, GCC 12 wrongly warns that an optional
  // member is uninitialised.
  auto message = caf::make_message(T{});
  auto& content = message.template get_mutable_as<T>(0);
  decoder from{bytes, !is_carried_by_caf<T>};
  from.get_last(content);
  if constexpr (std::is_same_v<T, frame::reply>)
    from.get(content.units);
  if (!from.done())
    return std::nullopt;
  return message;
}

template <caf::type_id_t Id>
concept used_type_id = requires {
  typename caf::type_by_id<Id>::type;
};

template <caf::type_id_t Id>
constexpr wire_codec make_wire_codec() {
  if constexpr (used_type_id<Id>) {
    using type = caf::type_by_id_t<Id>;
    if constexpr (own_message<type>)
      return {encode_as<type>, decode_as<type>};
  }
  return {};
}

using wire_id_offsets
  = std::make_integer_sequence<caf::type_id_t, wire_ids_end - wire_ids_begin>;

template <caf::type_id_t... Offsets>
constexpr auto
make_wire_codecs(std::integer_sequence<caf::type_id_t, Offsets...>) {
  return std::array{make_wire_codec<wire_ids_begin + Offsets>()...};
}

wire_codec find_wire_codec(std::uint64_t id) {
  static constexpr auto codecs = make_wire_codecs(wire_id_offsets{});
  return id >= wire_ids_begin && id < wire_ids_end ? codecs[id - wire_ids_begin]
                                                   : wire_codec{};
}

template <class T>
meta_object meta_object_of() {
  if constexpr (own_message<T>) {
    auto meta = make_opaque_meta_object<T>();
    if constexpr (is_carried_by_caf<T>) {
      meta.save_binary = save_for_caf<T>;
      meta.load_binary = load_for_caf<T>;
    }
    return meta;
  } else {
    return make_default_meta_object<T>();
  }
}

template <caf::type_id_t Id>
void register_type_id() {
  if constexpr (used_type_id<Id>)
    register_meta_object(Id, meta_object_of<caf::type_by_id_t<Id>>());
}

template <std::size_t... Offsets>
void register_type_ids(std::index_sequence<Offsets...>) {
  // Use an array, because Clang limits fold expressions to 256 operands.
  void (*const steps[])() = {register_type_id<wire_ids_begin + Offsets>...};
  for (const auto step : steps)
    step();
}

constexpr std::size_t wire_id_bytes = sizeof(caf::type_id_t);

} // namespace

// A void response is encoded as zero bytes.
std::optional<version_number> encode_link_message(const caf::message& message,
                                                  std::string& out) {
  if (message.empty())
    return first_version;
  const auto codec = find_wire_codec(message.type_at(0));
  if (message.size() != 1 || codec.encode == nullptr)
    return std::nullopt;
  append_big_endian(out, message.type_at(0), wire_id_bytes);
  return codec.encode(message, out);
}

std::optional<caf::message> decode_link_message(std::string_view bytes) {
  if (bytes.empty())
    return caf::message{};
  if (bytes.size() < wire_id_bytes)
    return std::nullopt;
  const auto codec
    = find_wire_codec(read_big_endian(bytes.substr(0, wire_id_bytes)));
  if (codec.decode == nullptr)
    return std::nullopt;
  return codec.decode(bytes.substr(wire_id_bytes));
}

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
  // A newer node may send an error code that this binary does not have.
  if (why.category() == caf::type_id_v<errc>)
    return why.code() <= errc_max ? static_cast<errc>(why.code())
                                  : errc::internal;
  // An actor that died before responding may still have done the work, so a
  // broken promise also means that the outcome is unknown.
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
  register_type_ids(
    std::make_index_sequence<caf::id_block::caucus::end - wire_ids_begin>{});
}

} // namespace caucus
