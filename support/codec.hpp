// Binary serialisation of structs, for the Raft log, storage and cluster links.
// Structs need no serialisation code: support/fields.hpp enumerates the fields.
//
// COMPATIBILITY RULES for every struct that is stored or sent:
// - Append new fields at the end, with a default of 0, false or empty.
// - Never remove, reorder or repurpose a field, or change its default.
// - Annotate additions with their cluster version (support/version_marks.hpp).
//
// A newer binary can then read older data, because missing fields get their
// defaults. An older binary can read newer data that uses no new features. Both
// also hold inside lists. scripts/check/formats.py enforces the rules.
//
// docs/reference/storage_format.md specifies the encoding.
#pragma once

#include "support/fields.hpp"
#include "support/large_variant.hpp"
#include "support/version_marks.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace caucus {

template <class T>
concept strong_id_type = requires(const T& x) {
  typename T::rep;
  x.value();
};

/// A type that declares `using never_encoded = void;`. The codec skips fields
/// of such a type.
template <class T>
concept never_encoded_type = requires {
  typename T::never_encoded;
};

/// Each variant alternative needs a unique `static constexpr unsigned wire_id`.
/// The id is the encoded tag, so alternatives can be reordered freely.
template <class... Ts>
consteval bool has_distinct_wire_ids(type_list<Ts...>) {
  std::array ids{Ts::wire_id...};
  std::sort(ids.begin(), ids.end());
  return std::adjacent_find(ids.begin(), ids.end()) == ids.end();
}

/// Returns the first field of type `Field` in `x` or its nested structs, or
/// null. Does not search lists or optionals.
template <class Field, class T>
const Field* find_field([[maybe_unused]] const T& x) {
  const Field* found = nullptr;
  if constexpr (std::is_same_v<T, Field>)
    found = &x;
  else if constexpr (std::is_aggregate_v<T>)
    with_fields(x, [&](const auto&... fields) {
      ((found = found ? found : find_field<Field>(fields)), ...);
    });
  return found;
}

/// Appends values to a string that the caller owns.
class encoder {
public:
  static constexpr std::size_t number_bytes_max = 10;

  explicit encoder(std::string& out) : out_(out) {}

  template <class T>
  void put(const T& x) {
    if constexpr (never_encoded_type<T>) {
      return;
    } else if constexpr (std::is_enum_v<T>) {
      note_version_of_value(x);
      put_number(static_cast<std::uint64_t>(x));
    } else if constexpr (std::is_integral_v<T>) {
      put_number(zigzag(x));
    } else if constexpr (strong_id_type<T>) {
      put(x.value());
    } else if constexpr (requires { typename T::types; }) { // large_variant
      static_assert(has_distinct_wire_ids(typename T::types{}));
      visit(alternative_writer{*this}, x);
    } else {
      const auto start = out_.size();
      out_.push_back('\0');
      put_fields(x);
      write_length(start);
    }
  }

  void put(std::string_view x) {
    put_number(x.size());
    out_.append(x);
  }
  void put(const std::string& x) { put(std::string_view{x}); }

  template <class T>
  void put(const std::vector<T>& x) {
    put_number(x.size());
    for (const auto& item : x)
      put(item);
  }

  template <class T>
  void put(const std::optional<T>& x) {
    put(x.has_value());
    if (x)
      put(*x);
  }

  template <class A, class B>
  void put(const std::pair<A, B>& x) {
    put(x.first);
    put(x.second);
  }

  /// Null is written as an empty value.
  template <class T>
  void put(const std::shared_ptr<const T>& x) {
    x ? put(*x) : put(T{});
  }

  template <class... Ts>
  void put(const std::variant<Ts...>& x) {
    static_assert(has_distinct_wire_ids(type_list<Ts...>{}));
    std::visit(alternative_writer{*this}, x);
  }

  /// Writes the final value of a buffer, where a struct needs no length prefix.
  /// Skips the struct's first `First` fields.
  template <std::size_t First = 0, class T>
  void put_last(const T& x) {
    if constexpr (std::is_aggregate_v<T>)
      put_fields<First>(x);
    else
      put(x);
  }

  /// Writes a varint (LEB128): seven bits per byte, least significant first,
  /// with the high bit set if more bytes follow.
  void put_number(std::uint64_t value) {
    if (value <= 0x7f) // fast path
      return out_.push_back(static_cast<char>(value));
    char raw[number_bytes_max];
    out_.append(raw, number_to(value, raw));
  }

  /// The lowest cluster version that supports everything written so far.
  [[nodiscard]] version_number version() const noexcept { return version_; }

private:
  struct alternative_writer {
    encoder& to;

    void operator()(const auto& value) const {
      to.put_number(value.wire_id);
      to.put(value);
    }
  };

  /// Encodes a struct's fields. Unlike a lambda, this functor compiles only
  /// once for all structs with the same field types.
  template <std::size_t Skip>
  struct field_writer {
    encoder& to;

    void operator()(const auto&... fields) const requires(Skip == 0) {
      (to.put(fields), ...);
    }
    void operator()(const auto&, const auto&... rest) const requires(Skip > 0) {
      field_writer<Skip - 1>{to}(rest...);
    }
  };

  void require(version_number version) {
    version_ = std::max(version_, version);
  }

  template <class Enum>
  void note_version_of_value(Enum x) {
    if constexpr (requires { added_values(x); })
      for (const auto& added : added_values(x))
        require(added.value == x ? added.added_in : first_version);
  }

  template <class T>
  void note_version_of_struct(const T& x) {
    if constexpr (requires { T::added_in; })
      require(T::added_in);
    if constexpr (requires { T::added_fields; })
      std::apply(
        [&](const auto&... added) {
          (require(added.is_set(x) ? added.added_in : first_version), ...);
        },
        T::added_fields);
  }

  template <std::size_t First = 0, class T>
  void put_fields(const T& x) {
    static_assert(std::is_aggregate_v<T>,
                  "the codec does not support this type");
    note_version_of_struct(x);
    with_fields(x, field_writer<First>{*this});
  }

  /// ZigZag encoding, which keeps the varints of small negative numbers short.
  template <class Int>
  static std::uint64_t zigzag(Int x) {
    if constexpr (std::is_signed_v<Int>)
      return (static_cast<std::uint64_t>(x) << 1)
             ^ static_cast<std::uint64_t>(std::int64_t{x} >> 63);
    else
      return x;
  }

  static std::size_t number_to(std::uint64_t value, char* to) {
    std::size_t size = 0;
    for (; value > 0x7f; value >>= 7)
      to[size++] = static_cast<char>(value | 0x80);
    to[size++] = static_cast<char>(value);
    return size;
  }

  /// Fills in a struct's length prefix, for which one byte is reserved at
  /// `start`. A length above 127 needs more bytes, so the fields are shifted.
  void write_length(std::size_t start) {
    char raw[number_bytes_max];
    const auto size = number_to(out_.size() - start - 1, raw);
    if (size > 1)
      out_.insert(start + 1, size - 1, '\0');
    std::memcpy(out_.data() + start, raw, size);
  }

  std::string& out_;
  version_number version_ = first_version;
};

/// Decodes untrusted input. After the first invalid value, `ok` is false and
/// all further values are zero, so callers need only one final check.
class decoder {
public:
  /// With `rejects_unknown`, unknown trailing fields are an error unless all
  /// their bytes are 0, which is how default values are encoded.
  explicit decoder(std::string_view bytes, bool rejects_unknown = false)
    : rest_(bytes), rejects_unknown_(rejects_unknown) {}

  /// Decodes into `x`, which must be default-constructed, because fields
  /// missing from the input are left unchanged.
  template <class T>
  void get(T& x) {
    if constexpr (std::is_enum_v<T>) {
      get_enum(x);
    } else if constexpr (std::is_integral_v<T>) {
      get_integer(x);
    } else if constexpr (strong_id_type<T>) {
      typename T::rep value{};
      get(value);
      x = T{std::move(value)};
    } else if constexpr (requires { typename T::types; }) { // large_variant
      get_alternative(x, typename T::types{});
    } else {
      decoder fields{get_bytes(), rejects_unknown_};
      fields.get_fields(x);
      if (!fields.ok())
        fail();
    }
  }

  /// The result is a view into the input.
  void get(std::string_view& x) { x = get_bytes(); }
  void get(std::string& x) { x = get_bytes(); }

  template <class T>
  void get(std::vector<T>& x) {
    const auto count = get_number();
    if (count > rest_.size()) // each item takes at least one byte
      return fail();
    x.clear();
    // Bound the allocation by the input size, because `count` is untrusted.
    x.reserve(std::min<std::size_t>(count, rest_.size() / sizeof(T)));
    for (std::uint64_t i = 0; ok_ && i < count; ++i)
      get(x.emplace_back());
  }

  template <class T>
  void get(std::optional<T>& x) {
    bool has_value = false;
    get(has_value);
    x.reset();
    if (has_value)
      get(x.emplace());
  }

  template <class A, class B>
  void get(std::pair<A, B>& x) {
    get(x.first);
    get(x.second);
  }

  template <class T>
  void get(std::shared_ptr<const T>& x) {
    auto value = std::make_shared<T>();
    get(*value);
    x = std::move(value);
  }

  template <class... Ts>
  void get(std::variant<Ts...>& x) {
    get_alternative(x, type_list<Ts...>{});
  }

  /// Reads what `put_last` wrote, up to the end of the input.
  template <std::size_t First = 0, class T>
  void get_last(T& x) {
    if constexpr (std::is_aggregate_v<T>)
      get_fields<First>(x);
    else
      get(x);
  }

  std::uint64_t get_number() {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      value |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80)
        return value;
    }
    fail();
    return 0;
  }

  void fail() {
    ok_ = false;
    rest_ = {};
  }

  [[nodiscard]] bool ok() const noexcept { return ok_; }
  /// Whether every value was valid and no input is left.
  [[nodiscard]] bool done() const noexcept { return ok_ && rest_.empty(); }

private:
  template <std::size_t Skip>
  struct field_reader {
    decoder& from;

    void operator()(auto&... fields) const requires(Skip == 0) {
      (from.get_field(fields), ...);
    }
    void operator()(auto&, auto&... rest) const requires(Skip > 0) {
      field_reader<Skip - 1>{from}(rest...);
    }
  };

  template <class T>
  void get_field(T& field) {
    if constexpr (!never_encoded_type<T>)
      rest_.empty() ? complete(field) : get(field);
  }

  template <class... Ts>
  void get_alternative(auto& x, type_list<Ts...>) {
    const auto id = get_number();
    const bool found
      = ((id == Ts::wire_id && (get(x.template emplace<Ts>()), true)) || ...);
    if (!found)
      fail();
  }

  template <std::size_t First = 0, class T>
  void get_fields(T& x) {
    with_fields(x, field_reader<First>{*this});
    if (rejects_unknown_ && rest_.find_first_not_of('\0') != rest_.npos)
      fail();
    rest_ = {}; // skip unknown fields from a newer version
  }

  /// Initialises the shared pointers in a field that is absent from the input,
  /// so that none is null.
  template <class T>
  static void complete(T& field) {
    if constexpr (requires { field.use_count(); })
      field = std::make_shared<typename T::element_type>();
    else if constexpr (std::is_aggregate_v<T> && !requires { field.size(); })
      with_fields(field, [](auto&... parts) { (complete(parts), ...); });
  }

  std::string_view get_bytes() {
    const auto size = get_number();
    if (size > rest_.size()) {
      fail();
      return {};
    }
    const auto result = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return result;
  }

  template <class Int>
  void get_integer(Int& x) {
    const auto value = get_number();
    if constexpr (std::is_signed_v<Int>) {
      const auto number
        = static_cast<std::int64_t>((value >> 1) ^ (~(value & 1) + 1));
      x = static_cast<Int>(number);
      if (x != number)
        fail();
    } else {
      x = static_cast<Int>(value);
      if (std::uint64_t{x} != value)
        fail();
    }
  }

  /// For range checking, an enum must define `last`, and also `first` if its
  /// lowest value is not 0.
  template <class Enum>
  void get_enum(Enum& x) {
    const auto value = get_number();
    std::uint64_t first = 0;
    if constexpr (requires { Enum::first; })
      first = static_cast<std::uint64_t>(Enum::first);
    if (value < first || value > static_cast<std::uint64_t>(Enum::last))
      return fail();
    x = static_cast<Enum>(value);
  }

  std::string_view rest_;
  bool rejects_unknown_;
  bool ok_ = true;
};

/// Encodes one value. The encoding is self-delimiting.
template <class T>
[[nodiscard]] std::string to_bytes(const T& x) {
  std::string bytes;
  bytes.reserve(256); // fits the Raft command for a short message
  encoder{bytes}.put(x);
  return bytes;
}

/// The lowest cluster version in which `x` may be stored or sent.
template <class T>
[[nodiscard]] version_number version_needed(const T& x) {
  std::string bytes;
  encoder to{bytes};
  to.put(x);
  return to.version();
}

/// Decodes into a default-constructed `x`. Returns false unless `bytes` contain
/// exactly one valid value.
template <class T>
[[nodiscard]] bool from_bytes(std::string_view bytes, T& x) {
  decoder from{bytes};
  from.get(x);
  return from.done();
}

} // namespace caucus
