// Handlers for the operations in net/http/operations/two_factor.hpp.
#include "apps/caucusd/api/handlers.hpp"
#include "auth/totp.hpp"

namespace caucus::http_ops {

task<net::account_response> serve(const api_context& at,
                                  const two_factor_info&) {
  return ask(at.self, at.parts->accounts, read_two_factor{at.request->token});
}

task<two_factor_page> serve(api_context at, two_factor_list op) {
  const read_list request{all_users_query{.with_two_factor = true},
                          op.after.value()};
  const auto reply = AWAIT(at.ask_router(request));
  const auto& found = get<frame::user_page>(reply);
  two_factor_page page{{}, found.next};
  for (const auto& row : found.users)
    if (!row.removal && !row.is_bot && row.role != user_role::service
        && !(row.is_operator && at.sender.is_key()))
      page.users.push_back({row.user, row.role, row.has_two_factor});
  co_return page;
}

totp_secret serve(const api_context& at, const two_factor_start& op) {
  const auto secret = auth::new_totp_secret();
  return {secret,
          auth::make_totp_url(at.services().settings.welcome.get().server_name,
                              op.user, secret)};
}

task<net::account_response> serve(const api_context& at,
                                  const net::two_factor_change& op) {
  change_two_factor message{op};
  message.request.from = at.request->from;
  return ask(at.self, at.parts->accounts, std::move(message));
}

task<net::account_response> serve(const api_context& at,
                                  const two_factor_remove& op) {
  if (op.user == at.sender.user)
    return failed_task<net::account_response>(
      error_with(errc::forbidden, "To turn off 2FA for your own account, enter "
                                  "your password and a one-time code."));
  return ask(at.self, at.parts->accounts, remove_users_two_factor{op.user});
}

} // namespace caucus::http_ops
