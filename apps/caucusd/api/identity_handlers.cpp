// Handlers for the operations in net/http/operations/identities.hpp.
#include "actors/accounts/sso/identity_links.hpp"
#include "apps/caucusd/api/handlers.hpp"

namespace caucus::http_ops {

task<changed_link> serve(api_context at, sso_link op) {
  const auto outcome = AWAIT(
    link_account({at.self, at.parts->services},
                 {op.user, op.issuer, op.subject, op.from, op.replaces}));
  if (!outcome.disabled.value().empty())
    at.services().audit.add(
      {.by = at.sender.user.value(),
       .role = "operator",
       .action
       = "op=sso.unlink user=" + outcome.disabled.value() + " disabled=true",
       .address = net::address_text(at.request->from.address)},
      errc::none);
  co_return changed_link{outcome.has_changed, outcome.disabled};
}

task<changed_link> serve(api_context at, sso_unlink op) {
  const auto outcome = AWAIT(unlink_account({at.self, at.parts->services},
                                            op.user, op.removes_password));
  co_return changed_link{outcome.has_changed};
}

} // namespace caucus::http_ops
