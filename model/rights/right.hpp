// Named permissions ("rights"), with which an application can restrict what
// roles allow (docs/reference/permissions.md).
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// The values are stored as bit positions in `right_set`. Never renumber them.
enum class right : std::uint8_t {
  start = 0,
  find = 1,
  profile = 2,
  account = 3,
  send = 4,
  invite = 5,
  leave = 6,
  edit = 7,
  delete_message = 8, // named "delete" in the protocol
  react = 9,
  pin = 10,
  upload = 11,
  custom = 12,
  stream = 13,
  cancel = 14,
  mention_all = 15,
  link_preview = 16,
  last = link_preview,
};

[[nodiscard]] std::string_view to_string(right value) noexcept;
/// Returns nullopt for an unknown permission name.
[[nodiscard]] std::optional<right> find_right(std::string_view name) noexcept;

/// A set of permissions, serialised as one integer.
class right_set {
public:
  using rep = std::uint32_t;

  constexpr right_set() = default;
  constexpr explicit right_set(rep bits) : bits_(bits) {}
  constexpr right_set(right only) : bits_(rep{1} << static_cast<rep>(only)) {}
  constexpr right_set(std::initializer_list<right> rights) {
    for (const auto member : rights)
      bits_ |= right_set(member).bits_;
  }

  [[nodiscard]] constexpr rep value() const noexcept { return bits_; }
  [[nodiscard]] constexpr bool empty() const noexcept { return bits_ == 0; }
  [[nodiscard]] constexpr bool has(right wanted) const noexcept {
    return (bits_ & right_set(wanted).bits_) != 0;
  }
  [[nodiscard]] std::vector<std::string_view> names() const;

  [[nodiscard]] constexpr right_set operator|(right_set other) const noexcept {
    return right_set(bits_ | other.bits_);
  }
  [[nodiscard]] constexpr right_set operator&(right_set other) const noexcept {
    return right_set(bits_ & other.bits_);
  }
  [[nodiscard]] constexpr right_set operator-(right_set other) const noexcept {
    return right_set(bits_ & ~other.bits_);
  }
  bool operator==(const right_set&) const = default;

private:
  rep bits_ = 0;
};

inline constexpr right_set no_rights{};
inline constexpr right_set all_rights(2 * right_set(right::last).value() - 1);
/// Permissions that a conversation cannot override.
inline constexpr right_set personal_rights{right::start, right::find,
                                           right::profile, right::account,
                                           right::link_preview};
inline constexpr right_set conversation_rights = all_rights - personal_rights;

/// The permission overrides that a backend has set for a user or conversation.
struct right_overrides {
  right_set allowed{};
  right_set denied{};

  bool operator==(const right_overrides&) const = default;
};

/// A change to overrides, such as `{edit: true, leave: false, pin: null}`. The
/// three sets are disjoint.
struct right_patch {
  right_set allowed{};
  right_set denied{};
  right_set cleared{};

  bool operator==(const right_patch&) const = default;
};

[[nodiscard]] right_overrides patched(right_overrides overrides,
                                      const right_patch& patch);

/// Builds the message for a `forbidden` error. `missing` must not be empty.
[[nodiscard]] std::string describe_missing(right_set missing);

} // namespace caucus
