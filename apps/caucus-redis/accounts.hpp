// Handles registration and login over HTTP. The Redis hash `user:bob` stores
// Bob's Argon2id password hash.
#pragma once

#include "apps/caucus-redis/client.hpp"
#include "apps/caucus-redis/password_workers.hpp"
#include "apps/caucus-redis/schema.hpp"
#include "auth/password.hpp"
#include "net/http/http_service.hpp"
#include "net/http/operations/operation.hpp"
#include "net/protocol/field_encoder.hpp"

namespace caucus::redis {

/// Thread safe.
class accounts : public net::http_service {
public:
  accounts(caf::actor_system& sys, const hub_services& shared,
           std::size_t hash_threads)
    : sys_(sys), services_(shared), workers_(hash_threads) {}

  void run(std::shared_ptr<const http_ops::call> call,
           on_response done) override {
    const auto& op = call->op;
    const auto respond = [call, done](const net::account_response& got) {
      if (got.error != errc::none)
        return done(http_ops::make_rejection(got));
      done(http_ops::make_success(
        call->status, got.token.empty()
                        ? net::encode_object(http_ops::account{got})
                        : net::encode_object(http_ops::login{got})));
    };
    if (const auto* who = get_if<http_ops::account_register>(&op))
      return register_user(*who, call->from, respond);
    if (const auto* who = get_if<http_ops::account_login>(&op))
      return login(*who, call->from, respond);
    if (call->declared.name.starts_with("second_factor.")
        && !is_privileged(call->declared.sender))
      return done(net::http_error(
        errc::forbidden,
        "This server does not support two-factor authentication."));
    if (call->declared.sender == http_ops::access::user)
      return respond(use_token(*call));
    if (holds_alternative<http_ops::registration_info>(op))
      return done(net::http_json(net::encode_object(
        http_ops::entry_points{.mode = registration::open})));
    if (holds_alternative<http_ops::node_fallbacks>(op))
      return done(net::http_json(net::encode_object(http_ops::node_urls{})));
    if (holds_alternative<http_ops::push_key>(op))
      return done(
        net::http_json(net::encode_object(http_ops::public_push_key{})));
    // This server has no operators, API keys, invite links or cluster
    // endpoints.
    done(is_privileged(call->declared.sender)
           ? net::http_error(errc::bad_token, {})
           : net::http_no_endpoint());
  }

  [[nodiscard]] bool ready() const noexcept override { return redis_is_up; }

private:
  using on_account = std::function<void(const net::account_response&)>;

  void register_user(const net::credentials& who, const net::caller& from,
                     on_account done) {
    if (!valid_own_name(who.user))
      return done(account_failure(
        errc::bad_request, "user: must be 1 to 64 characters from a-z 0-9 _ . "
                           "- and start with a letter or a digit"));
    if (const auto valid = auth::validate_password(who.password, who.user);
        !valid)
      return done(account_failure(errc::bad_request, valid.error()));
    take_turn(from, std::move(done), [this, who] {
      const auto hash = auth::hash_password(who.password);
      if (hash.empty()) // out of memory
        return account_failure(errc::unavailable);
      const auto is_new = ask({"HSETNX", "user:" + who.user, "password", hash});
      auto out = account_failure(is_new.error);
      if (is_new.error == errc::none && is_new.text != "1")
        out = account_failure(errc::user_exists);
      out.user = user_id{who.user};
      return out;
    });
  }

  void login(const net::credentials& who, const net::caller& from,
             on_account done) {
    if (!valid_user_id(who.user)
        || who.password.size() > limits::password_typed_bytes_max)
      return done(account_failure(errc::bad_credentials));
    take_turn(from, std::move(done), [this, who] {
      const auto hash = ask({"HGET", "user:" + who.user, "password"});
      if (hash.error != errc::none)
        return account_failure(hash.error);
      // Verification takes equally long if the user does not exist.
      return auth::verify_password(hash.text, who.password)
               ? issue(user_id{who.user})
               : account_failure(errc::bad_credentials);
    });
  }

  /// Refreshes a valid token. This server cannot revoke tokens.
  net::account_response use_token(const http_ops::call& call) const {
    auth::claims who;
    if (const auto code = services_.tokens.verify(call.token, now_ms(), who);
        code != errc::none)
      return account_failure(code);
    if (holds_alternative<http_ops::token_refresh>(call.op))
      return issue(who.user);
    return account_failure(
      errc::forbidden,
      "This server does not support session management or password changes.");
  }

  /// Runs `work` on a password worker thread, and passes its result to `done`.
  template <class F>
  void take_turn(const net::caller& from, on_account done, F work) {
    workers_.push(from, [done = std::move(done), work](bool has_turn) {
      done(has_turn ? work() : account_failure(errc::unavailable));
    });
  }

  /// Runs a Redis command, and blocks until the reply arrives.
  [[nodiscard]] response ask(command words) const {
    response out{.error = errc::unavailable};
    caf::scoped_actor self{sys_};
    self
      ->request(services_.data, caf::infinite,
                query{.words = std::move(words), .is_light = true})
      .receive([&out](const response& got) { out = got; },
               [](const caf::error&) {});
    return out;
  }

  static net::account_response account_failure(errc why,
                                               std::string_view text = {}) {
    net::account_response out;
    out.error = why;
    out.text = text.empty() ? describe(why) : text;
    return out;
  }

  [[nodiscard]] net::account_response issue(const user_id& user) const {
    const auto now = now_ms();
    net::account_response out;
    out.user = user;
    out.expires_ms = now + in_ms(limits::token_lifetime);
    out.expires_ms -= out.expires_ms % 1000; // a token stores whole seconds
    out.token = services_.tokens.issue({user, out.expires_ms}, now);
    return out;
  }

  caf::actor_system& sys_;
  const hub_services& services_;
  password_workers workers_;
};

} // namespace caucus::redis
