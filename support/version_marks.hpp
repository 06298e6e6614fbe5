// Annotations for the cluster version that introduced each part of a format.
// The encoder in support/codec.hpp uses them to compute the version that a
// value requires. Anything without an annotation belongs to `first_version`.
//
// - A struct: `static constexpr version_number added_in = 3;`
// - Fields: `static constexpr std::tuple added_fields{added_field{&s::x, 3}};`
// - Enum values: a function `added_values(my_enum)` next to the enum, which
//   returns `std::array{added_value{my_enum::x, 3}}`.
// - A limit that the state machine reads: `changed_limit`.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <tuple>

namespace caucus {

using version_number = std::uint8_t;

/// The cluster version of release 1.0.0-rc.1: the oldest format that is
/// decoded.
inline constexpr version_number first_version = 2;

/// Annotates a new field, whose default must be 0, false or empty. Only a
/// non-default value requires the version `added_in`.
template <class Struct, class Field>
struct added_field {
  constexpr added_field(Field Struct::*member, version_number added_in)
    : member(member), added_in(added_in) {}

  [[nodiscard]] bool is_set(const Struct& owner) const {
    const auto& field = owner.*member;
    if constexpr (requires { field.has_value(); })
      return field.has_value();
    else if constexpr (requires { field.empty(); })
      return !field.empty();
    else
      return field != Field{};
  }

  Field Struct::*member;
  version_number added_in;
};

template <class Enum>
struct added_value {
  constexpr added_value(Enum value, version_number added_in)
    : value(value), added_in(added_in) {}

  Enum value;
  version_number added_in;
};

/// A limit whose value depends on the cluster version. All replicas must apply
/// a Raft log entry with the same limit, even if they run different binaries.
struct changed_limit {
  std::size_t before = 0;
  version_number changed_in = 0;
  std::size_t after = 0;

  [[nodiscard]] constexpr std::size_t in(version_number version) const {
    return version < changed_in ? before : after;
  }
};

} // namespace caucus
