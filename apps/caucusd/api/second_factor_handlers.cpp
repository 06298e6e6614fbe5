// Serves net/http/operations/second_factor.hpp.
#include "apps/caucusd/api/handlers.hpp"
#include "auth/totp.hpp"

namespace caucus::http_ops {

task<net::account_answer> serve(const api_context& at,
                                const second_factor_info&) {
  return ask(at.self, at.parts->accounts,
             read_second_factor{at.request->token});
}

totp_secret serve(const api_context& at, const second_factor_start& op) {
  const auto secret = auth::new_totp_secret();
  return {secret,
          auth::make_totp_url(at.services().settings.welcome.get().server_name,
                              op.user, secret)};
}

task<net::account_answer> serve(const api_context& at,
                                const net::second_factor_change& op) {
  change_second_factor message{op};
  message.request.from = at.request->from;
  return ask(at.self, at.parts->accounts, std::move(message));
}

task<net::account_answer> serve(const api_context& at,
                                const second_factor_remove& op) {
  if (op.user == at.sender.user)
    return failed_task<net::account_answer>(
      error_with(errc::forbidden, "To turn your own second factor off, give "
                                  "your password and a code."));
  return ask(at.self, at.parts->accounts, remove_users_second_factor{op.user});
}

} // namespace caucus::http_ops
