// Collects the permissions that a client command requires.
#include "model/rights/needed_rights.hpp"

namespace caucus {

namespace {

/// Collects the permissions that a command lists in its `named_rights` method.
/// The unused string parameters below are descriptions for the API reference.
///
/// If `named_rights` is empty, only roles are checked. Such a command must not
/// reveal whether an unrelated user exists, unless the sender has the `find`
/// permission.
struct right_collector {
  const user_id& sender;
  needed_rights result{};

  void own(right needed, bool condition = true, const char* = "") {
    if (condition)
      result.own = result.own | needed;
  }
  void not_denied(right needed, bool condition = true, const char* = "") {
    if (condition)
      result.not_denied = result.not_denied | needed;
  }
  void in_conversation(right needed, bool condition = true, const char* = "") {
    if (condition)
      result.in_conversation = result.in_conversation | needed;
  }
  void for_body(std::string_view body) { result.body = body; }
};

} // namespace

needed_rights rights_needed_by(const frame::op& op, const user_id& sender) {
  right_collector need{sender};
  visit(
    [&need]<class Command>(const Command& command) {
      // Admins and API clients have all permissions.
      if constexpr (Command::declared.sender == user_role::member)
        command.named_rights(need);
    },
    op);
  return need.result;
}

} // namespace caucus
