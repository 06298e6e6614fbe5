// The messages of the actors that serve clients and their accounts.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// CONNECTION: one per WebSocket, on the socket's I/O thread. Knows its
/// client's user and rate limits, and nothing about other clients.
using connection_actor = caf::typed_actor<
  // A text frame from the socket: decodes it and acts on each command.
  caf::result<void>(frame_in),
  // Puts a frame for the client into its frame sink.
  caf::result<void>(delivery),
  // Tells the client to reconnect later or to another node, then closes.
  caf::result<void>(go_away),
  // INTERNAL: from the relay: it is time to retry commands.
  caf::result<void>(caf::tick_atom),
  // From the relay: closes the session if its token has been revoked.
  caf::result<void>(revoke_sessions),
  // INTERNAL: from the relay: a revocation may have been missed. Asks the
  // user's shard whether the token is valid.
  caf::result<void>(announce_sessions),
  // The socket is closed: the actor ends, and the relay ends the session.
  caf::result<void>(socket_closed)>;

/// ACCOUNTS: one per node: registers users, issues tokens and ends them.
/// Decides whose password is hashed next. errc::rate_limited: after too many
/// wrong passwords. errc::unavailable: too many passwords wait.
using accounts_actor = caf::typed_actor<
  // Answers with the new user, or why not.
  caf::result<net::account_answer>(register_account),
  // Answers with a token, or why not.
  caf::result<net::account_answer>(login_account),
  // From the relying party. Answers with a token, or why not.
  caf::result<net::account_answer>(sign_on_account),
  // Answers when all relays have been told to close the sessions.
  caf::result<net::account_answer>(logout_account),
  // Answers with a token, or why not.
  caf::result<net::account_answer>(refresh_token),
  // Answers with the user's logins, or why not.
  caf::result<net::account_answer>(list_logins),
  // Answers like `logout_account`.
  caf::result<net::account_answer>(end_logins),
  // Answers with the link's user and maker, or with a token, or why not.
  caf::result<net::account_answer>(open_reset_link),
  // Answers with who invites, and where to.
  caf::result<net::account_answer>(open_invite_link),
  // These answer with `second_factor`, and the second one perhaps with a token.
  caf::result<net::account_answer>(read_second_factor),
  caf::result<net::account_answer>(change_second_factor),
  caf::result<net::account_answer>(remove_users_second_factor),
  // Answers with the operator, or why not.
  caf::result<net::account_answer>(identify_operator),
  // Answers with a new token, or why not. errc::bad_credentials: the old
  // password is wrong. errc::conflict: the tokens were ended in the meantime.
  caf::result<net::account_answer>(change_password)>;

/// RELYING PARTY: one per node with `--oidc`. Asks the provider who is logging
/// in. errc::unavailable: the provider does not answer.
using relying_party_actor = caf::typed_actor<
  // Answers with the provider's URL or with a token, or why not.
  caf::result<net::account_answer>(net::sign_on_request),
  // Runs OIDC discovery now, and responds with its error. Empty: it works.
  caf::result<std::string>(caf::get_atom),
  // INTERNAL: an answer of the provider.
  caf::result<void>(push_done),
  // INTERNAL: it is time to fetch the provider's endpoints and keys.
  caf::result<void>(caf::tick_atom)>;

/// HASHER: argon2id, which is slow on purpose, on a thread of its own.
using hasher_actor = caf::typed_actor<
  // From the accounts. Answers the hash; empty: not enough memory.
  caf::result<std::string>(make_hash),
  // From the accounts. Answers whether the password is right.
  caf::result<bool>(check_hash)>;

} // namespace caucus
