// Looks up the user on whose behalf a service account acts.
#include "actors/connection/impersonation.hpp"

#include "actors/connection/operator_privacy.hpp"

namespace caucus {

void look_up_acting_user(const client_context& client,
                         client_commands& commands, client_calls& calls,
                         std::uint64_t ticket, const queued_command& lookup) {
  const auto& user = lookup.by.user;
  const auto id = lookup.looks_up_for;
  calls.call_user(
    {}, user, frame::user_info{user},
    [&client, &commands, ticket, id](const frame::reply* reply,
                                     const caf::error& why) {
      auto& waiting = commands.order().at(id);
      const auto* found = get_if<frame::user_reply>(reply);
      if (found == nullptr) {
        waiting.rejection = {to_errc(why), text_of(why)};
      } else if (found->row.removal) {
        waiting.rejection = {errc::forbidden, "this user was deleted"};
      } else if (found->row.disabled && !waiting.command.as.value().empty()
                 && !waiting.command.allows_disabled) {
        waiting.rejection = {errc::forbidden, "this user is disabled"};
      } else {
        waiting.by.role = found->row.role;
        waiting.by.rights = rights_of_user(
          found->row, client.node().settings.get().denied_rights);
        waiting.by.hidden = found->row.chosen == presence_status::invisible;
        waiting.by.is_borrowed_operator = found->row.is_operator;
        if (found->row.is_operator)
          waiting.rejection = rejection_for_operator(waiting.command.op);
      }
      commands.order().release(id);
      commands.order().finish(ticket);
    });
}

} // namespace caucus
