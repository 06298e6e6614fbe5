// Permission names, and patching of permission overrides.
#include "model/rights/right.hpp"

#include "model/conversations/message.hpp"

namespace caucus {

std::string_view to_string(right value) noexcept {
  return name_in({"start", "find", "profile", "account", "send", "invite",
                  "leave", "edit", "delete", "react", "pin", "upload", "custom",
                  "stream", "cancel", "mention_all", "link_preview"},
                 value);
}

std::optional<right> find_right(std::string_view name) noexcept {
  for (std::uint8_t i = 0; right{i} <= right::last; ++i)
    if (to_string(right{i}) == name)
      return right{i};
  return std::nullopt;
}

std::vector<std::string_view> right_set::names() const {
  std::vector<std::string_view> result;
  for (std::uint8_t i = 0; right{i} <= right::last; ++i)
    if (has(right{i}))
      result.push_back(to_string(right{i}));
  return result;
}

right_overrides patched(right_overrides overrides, const right_patch& patch) {
  const auto named = patch.allowed | patch.denied | patch.cleared;
  return {(overrides.allowed - named) | patch.allowed,
          (overrides.denied - named) | patch.denied};
}

std::string describe_missing(right_set missing) {
  std::string names;
  for (const auto name : missing.names())
    names.append(names.empty() ? "" : "` and `").append(name);
  const auto* prefix = missing.names().size() > 1 ? "you lack the permissions `"
                                                  : "you lack the permission `";
  return prefix + names + "`";
}

} // namespace caucus
