// A JSON object from an identity provider.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace caucus::auth {

/// Cheap to copy. A dotted name such as `realm_access.roles` refers to a nested
/// field, unless a top-level field has exactly that name.
class claim_set {
public:
  claim_set() : claim_set("{}") {}
  /// The set is empty if `text` is not a JSON object.
  explicit claim_set(std::string_view text);

  [[nodiscard]] bool has(std::string_view name) const;
  /// Returns an empty string if the field is absent or is not a string.
  [[nodiscard]] std::string text(std::string_view name) const;
  /// Returns 0 if the field is absent or is not a number.
  [[nodiscard]] double number(std::string_view name) const;
  /// Whether the field equals `wanted`, or is an array that contains `wanted`.
  [[nodiscard]] bool has_value(std::string_view name,
                               const std::string& wanted) const;

  /// Adds the claims that this set lacks.
  void complete_from(const claim_set& more);

private:
  struct content;
  std::shared_ptr<const content> content_;
};

} // namespace caucus::auth
