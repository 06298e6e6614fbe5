// Runs the commands with which a product's back end manages users and groups.
//
// Each function answers `rid` exactly once, possibly after several calls. The
// connection has checked the sender's rights.
#pragma once

#include "actors/client/client_calls.hpp"

namespace caucus {

/// Creates or changes a user.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::user_put request);

/// Reads a page of the users of all shards.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::user_list request);

/// Issues a token for a user who has no password.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::user_token request);

/// Reads a page of the event feed, or waits for the next event.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::event_list request);

/// Creates a group, or changes it and adds the members.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::conv_put request);

/// Deletes a group. Succeeds if there is none.
void run_for_back_end(client_calls& client, command_ref ref, const person& by,
                      frame::conv_delete request);

/// A command that has one of the functions above.
template <class Request>
concept has_back_end_handler = requires(client_calls& client, Request request) {
  run_for_back_end(client, command_ref{}, person{}, std::move(request));
};

} // namespace caucus
