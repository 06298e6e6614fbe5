// Handles the requests in net/http/operations/email.hpp that need no operator.
#include "actors/accounts/email/account_mail.hpp"

#include "actors/accounts/invite_link.hpp"
#include "actors/services/address_notice.hpp"
#include "actors/services/mail.hpp"
#include "auth/signed_codes.hpp"
#include "model/accounts/same_email.hpp"
#include "model/limits/removals.hpp"
#include "storage/apply/access_rules.hpp"
#include "support/text.hpp"

namespace caucus {

namespace {

std::optional<net::account_response> reject_if_waiting(mono_ms wait_ms) {
  if (wait_ms == 0)
    return std::nullopt;
  auto response = account_rejection(
    errc::rate_limited, "Too many emails were requested. Try again later.");
  response.retry_after_ms = static_cast<std::uint32_t>(wait_ms);
  return response;
}

std::string requester_quota_key(const std::string& requester) {
  return "from " + requester;
}

std::string recipient_quota_key(std::string_view kind,
                                const std::string& address) {
  return std::string{kind} + ' ' + ascii_lowercase(address);
}

caf::error email_link_is_gone() {
  return error_with(
    errc::forbidden,
    "This link was used, has expired, or is for another account.");
}

std::uint64_t hash_current_address(const storage::credentials_row& account) {
  return stable_hash(account.email.value_or(account_email{}).address) | 1;
}

/// Whether a confirmation link was used, or the address has changed, before
/// cluster version 6.
bool has_ended_without_stamp(const storage::credentials_row& account,
                             const auth::email_claims& claims,
                             const std::string& code) {
  return (claims.replaces != 0
          && claims.replaces != hash_current_address(account))
         || std::ranges::count(account.tokens.ended, stable_hash(code),
                               &ended_token::hash)
              > 0;
}

} // namespace

net::account_response
account_mail::describe(const storage::credentials_row& credentials) {
  auto response = account_success(credentials.user);
  response.email = credentials.email.value_or(account_email{});
  response.is_email_pending
    = response.email.address.empty() && !credentials.pending_email.empty();
  if (response.is_email_pending)
    response.email = {.address = credentials.pending_email};
  return response;
}

std::optional<net::account_response>
account_mail::admit_requester(const std::string& requester) {
  if (!steps_.services().settings.get().has_mail)
    return account_rejection(errc::forbidden, no_mail_text);
  return reject_if_waiting(quota_.take(requester_quota_key(requester),
                                       limits::mails_per_requester,
                                       mono_now(self_)));
}

std::optional<net::account_response>
account_mail::admit_recipient(std::string_view kind,
                              const std::string& address) {
  return reject_if_waiting(quota_.take(recipient_quota_key(kind, address),
                                       limits::mails_per_recipient,
                                       mono_now(self_)));
}

/// The address can reset the password, so a stolen token must not be enough to
/// change it.
bool account_mail::is_recent(unix_ms login_ms) const {
  return steps_.services().now() - login_ms
         <= in_ms(limits::removal_login_age_max);
}

account_task account_mail::store(set_email change) {
  change.now_ms = steps_.services().now();
  const auto stored
    = AWAIT_RESULT(steps_.commit(shard_of(change.user), change));
  if (!stored && code_of(stored) != errc::forbidden)
    co_return stored.error();
  const auto credentials = AWAIT(steps_.require_credentials(change.user));
  // An earlier attempt of this request may have used up the link.
  const auto email = credentials.email.value_or(account_email{});
  if (!stored && !(email.is_confirmed() && email.address == change.address))
    co_return email_link_is_gone();
  co_return describe(credentials);
}

/// Notifies the previous address, in case an attacker made the change.
account_task account_mail::store_and_warn(set_email change,
                                          storage::credentials_row before) {
  if (before.email && change.address
      && is_same_email(before.email->address, *change.address))
    change.address = before.email->address;
  auto response = AWAIT(store(change));
  if (before.email && change.address)
    notify_previous_address(self_, steps_.services(), change.user,
                            *before.email, *change.address);
  co_return response;
}

task<> account_mail::remove_unless(storage::credentials_row credentials,
                                   std::string kept) {
  const auto address = credentials.email.value_or(account_email{}).address;
  if (address.empty() || is_same_email(address, kept))
    co_return;
  const set_email removal{.user = credentials.user, .address = ""};
  AWAIT(store_and_warn(removal, credentials));
}

task<> account_mail::send(send_mail request, std::string kind) {
  const auto sent
    = AWAIT_RESULT(ask(self_, steps_.services().actors.mailer, request));
  if (sent)
    co_return;
  if (code_of(sent) != errc::timeout) // otherwise the email is still queued
    quota_.refund(recipient_quota_key(kind, request.content.to));
  // A rejected address stays charged, so that nobody can probe for mailboxes.
  if (code_of(sent) == errc::unavailable && !request.is_unattended)
    quota_.refund(requester_quota_key(request.user.value()));
  AWAIT(failed_task(mail_error_for_client(sent.error())));
}

account_task account_mail::set_address(sender who, net::email_request request) {
  const auto user = who.credentials.user;
  if (request.address && !is_recent(who.login_ms))
    co_return error_with(errc::login_too_old);
  set_email change{.user = user,
                   .address = request.address,
                   .wants_digests = request.wants_digests,
                   .language = request.language};
  if (const auto address = request.address.value_or(""); !address.empty()) {
    if (auto rejection = admit_requester(user.value()))
      co_return *rejection;
    if (auto rejection = admit_recipient("confirmation", address))
      co_return *rejection;
    const auth::email_claims claims{
      .user = user,
      .epoch = who.credentials.tokens.epoch,
      .expires_ms
      = steps_.services().now() + in_ms(limits::access_link_lifetime),
      .link_stamp = who.credentials.link_stamp(),
      .replaces = hash_current_address(who.credentials)};
    const auto mail
      = make_mail_writer(steps_.services().settings, request.language)
          .confirmation(
            address, user,
            auth::make_email_code(steps_.tokens(), address, claims));
    const auto sent = AWAIT_RESULT(send({mail, user}, "confirmation"));
    // Keep a first address, so that the user can ask for the link again. A
    // later address replaces it, because it may be a correction.
    if ((!sent || !who.credentials.pending_email.empty())
        && steps_.services().settings.cluster_version() >= version_1_3) {
      auto pending = change;
      pending.is_pending = true;
      AWAIT_RESULT(store(pending)); // the email's outcome matters more
    }
    if (!sent)
      co_return sent.error();
    change.address.reset();
  }
  co_return AWAIT(store_and_warn(change, who.credentials));
}

/// Needs the user's token as well as the link, so that neither a mail scanner
/// nor the owner of a mistyped address can change the account.
account_task account_mail::confirm_address(sender who,
                                           net::email_request request) {
  const auto& credentials = who.credentials;
  auth::email_claims claims;
  if (auth::verify_email_code(steps_.tokens(), *request.address, request.code,
                              steps_.services().now(), claims)
        != errc::none
      || (claims.user != credentials.user && !claims.user.value().empty())
      || !credentials.allows_link(claims.link_stamp)
      || has_ended_without_stamp(credentials, claims, request.code)
      || (!claims.is_invitation && claims.epoch != credentials.tokens.epoch))
    co_return email_link_is_gone();
  // Unlike `set_address`, an invitation has not required a recent login. It
  // therefore needs one here, and never replaces a confirmed address.
  if (claims.is_invitation && credentials.email
      && credentials.email->is_confirmed())
    co_return describe(credentials);
  if (claims.is_invitation && !is_recent(who.login_ms))
    co_return error_with(errc::login_too_old);
  // An invite link can be forwarded, so its code fits only a new account.
  if (claims.user.value().empty()) {
    const auto row = AWAIT(steps_.read_user(credentials.user));
    if (!is_recent(row.created_ms))
      co_return email_link_is_gone();
  }
  set_email change{.user = credentials.user,
                   .address = request.address,
                   .language = request.language};
  if (steps_.services().settings.cluster_version() >= version_1_3)
    change.link_stamp = claims.link_stamp;
  else
    AWAIT(steps_.commit(shard_of(change.user),
                        end_token{change.user, stable_hash(request.code),
                                  claims.expires_ms, steps_.services().now()}));
  co_return AWAIT(store_and_warn(change, credentials));
}

account_task account_mail::unsubscribe(std::string code) {
  auth::unsubscribe_claims claims;
  if (auth::verify_unsubscribe_code(steps_.tokens(), code,
                                    steps_.services().now(), claims)
      != errc::none)
    co_return email_link_is_gone();
  const auto credentials = AWAIT(steps_.find_credentials(claims.user));
  // A previous address gets no more digests, and has no say in the new one's.
  if (credentials && credentials->email
      && claims.is_for(credentials->email->address)) {
    const set_email change{.user = claims.user, .wants_digests = false};
    AWAIT(store(change));
  }
  co_return net::account_response{};
}

account_task account_mail::send_invite(sender who, net::email_request request) {
  const auto user = who.credentials.user;
  const auto& address = *request.address;
  const auto info
    = AWAIT(find_invite(steps_, request.code, user, errc::forbidden));
  if (info.state != invite_state::active)
    co_return error_with(errc::forbidden, caucus::describe(info.state));
  // On an open server, anyone could otherwise register and send spam.
  if (info.creator.user != user
      || !steps_.services().settings.get().invites.may_invite(
        info.creator.role))
    co_return error_with(errc::forbidden,
                         "Only the link's creator can send it by email, and "
                         "only if they may invite people to this server.");
  if (auto rejection = admit_requester(user.value()))
    co_return *rejection;
  if (auto rejection = admit_recipient("invitation", address))
    co_return *rejection;
  const auth::email_claims claims{
    .is_invitation = true,
    .expires_ms = steps_.services().now() + in_ms(limits::activation_default)};
  const auto mail
    = make_mail_writer(steps_.services().settings, request.language)
        .invitation(address, request.code,
                    auth::make_email_code(steps_.tokens(), address, claims));
  AWAIT(send({mail, user}, "invitation"));
  co_return net::account_response{};
}

net::account_response
account_mail::forgot_password(const net::email_request& request) {
  if (auto rejection = admit_requester(
        "IP " + std::to_string(net::ip_prefix_of(request.from.address))))
    return *rejection;
  if (valid_user_id(request.user)) // the mailer logs its failures
    send_reset_link(user_id{request.user}, request.language).detach();
  return {};
}

task<> account_mail::send_reset_link(user_id user, std::string language) {
  const auto credentials = AWAIT(steps_.require_credentials(user));
  const auto row = AWAIT(steps_.read_user(user));
  // Check the quota first, because a new link invalidates the previous one.
  if (!storage::may_reset_by_email(row, credentials)
      || admit_recipient("reset", credentials.email->address))
    co_return;
  const auto now = steps_.services().now();
  const reset_link link{user, user, now + in_ms(limits::access_link_lifetime)};
  const start_reset change{{.link = link, .is_self_service = true}, false, now};
  AWAIT(steps_.commit(shard_of(user), change));
  // The address may have changed before the link was stored.
  const auto current = AWAIT(steps_.require_credentials(user));
  if (!current.reset || current.reset->link != link)
    co_return;
  const auto& email = *current.email;
  const auto mail
    = make_mail_writer(steps_.services().settings,
                       email.language.empty() ? language : email.language)
        .password_reset(email.address, user,
                        auth::make_reset_code(steps_.tokens(), link));
  AWAIT(send({.content = mail, .user = user, .is_unattended = true}, "reset"));
}

} // namespace caucus
