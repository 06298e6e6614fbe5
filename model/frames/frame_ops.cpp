// Looks up the declaration and the rate-limit cost of any client command.
#include "model/frames/frame_ops.hpp"

#include "support/codec.hpp"

#include <algorithm>

namespace caucus::frame {

namespace {

template <declared_command... Commands>
std::vector<declaration> collect(type_list<Commands...>) {
  return {Commands::declared...};
}

} // namespace

const declaration& declaration_of(const op& command) {
  return visit(
    [](const auto& one) -> const declaration& { return one.declared; },
    command);
}

quota_cost cost_of(const op& command) {
  return visit([](const auto& one) { return one.cost(); }, command);
}

version_number version_of(const op& command) {
  return version_needed(command);
}

std::span<const declaration> all_declarations() noexcept {
  static const auto all = collect(op::types{});
  return all;
}

const declaration* find_declaration(std::string_view name) noexcept {
  const auto all = all_declarations();
  const auto found = std::ranges::find(all, name, &declaration::name);
  return found == all.end() ? nullptr : &*found;
}

} // namespace caucus::frame
