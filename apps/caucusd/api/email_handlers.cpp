// Handlers for the operations in net/http/operations/email.hpp.
#include "actors/services/mail.hpp"
#include "apps/caucusd/api/handlers.hpp"
#include "auth/signed_codes.hpp"

namespace caucus::http_ops {

namespace {

/// Returns the activation link only if it was not sent by email.
task<invited_user> invite_user(api_context at, activation_create op,
                               user_row row) {
  const auto& tokens = *at.parts->tokens;
  // The stamp and the address come from one read, so a link to an address that
  // has just been corrected is never valid.
  const auto account = AWAIT(at.ask_router(read_credentials{row.user}));
  const auto end = at.services().now() + in_ms(std::chrono::days{op.days});
  const auto token
    = tokens.issue_activation(row.user, end, account.link_stamp());
  const auto writer = make_mail_writer(at.services().settings, op.language);
  const auto address = account.email.value_or(account_email{}).address;
  invited_user invited{row.user, row.name, address,
                       writer.link("activation=" + token)};
  if (!op.by_email)
    co_return invited;
  invited.error = "The account has no email address.";
  if (address.empty())
    co_return invited;
  const auto code = auth::make_email_code(tokens, address,
                                          {.user = row.user,
                                           .is_invitation = true,
                                           .expires_ms = end,
                                           .link_stamp = account.link_stamp()});
  const send_mail mail{writer.activation(address, row.user, token, code, end),
                       row.user};
  const auto sent = AWAIT_RESULT(ask(at.self, at.actors().mailer, mail));
  invited.error = sent ? "" : text_of(sent.error());
  if (sent)
    invited.link.clear();
  co_return invited;
}

} // namespace

task<net::account_response> serve(const api_context& at,
                                  const net::email_request& op) {
  auto request = op;
  request.token = at.request->token;
  request.from = at.request->from;
  return ask(at.self, at.parts->accounts, std::move(request));
}

task<net::account_response> serve(api_context at, email_test op) {
  const send_mail mail{
    make_mail_writer(at.services().settings, op.language).test(*op.address),
    at.sender.user};
  AWAIT(ask(at.self, at.actors().mailer, mail));
  co_return net::account_response{};
}

task<activation_page> serve(api_context at, activation_create op) {
  const auto settings = at.services().settings.get();
  if (op.by_email && !settings.has_mail)
    co_return error_with(errc::forbidden, no_mail_text);
  if (settings.invites.mode == registration::closed
      && at.frontend->sso_login().label.empty())
    co_return error_with(errc::forbidden,
                         "Activation links do not work while registration is "
                         "closed. Set registration to invite.");
  const read_list request{all_users_query{.with_two_factor = true},
                          op.after.value()};
  const auto reply = AWAIT(at.ask_router(request));
  const auto& found = get<frame::user_page>(reply);
  activation_page page{{}, found.next};
  std::vector<task<invited_user>> invitations;
  for (const auto& row : found.users) {
    // A backend's own users are restricted, and get their tokens from it.
    if (!row.unclaimed || row.disabled
        || (row.restricted && !row.is_guest && row.origin.empty()))
      continue;
    invitations.push_back(invite_user(at, op, row));
    // One round of SMTP connections ends before the request times out.
    if (op.by_email && invitations.size() == limits::smtp_connections_max) {
      page.next = row.user.value();
      break;
    }
  }
  page.users = AWAIT(when_all(std::move(invitations)));
  co_return page;
}

} // namespace caucus::http_ops
