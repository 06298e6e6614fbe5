// Adds details of the caller's credential to button clicks (`msg.act`) and push
// registrations (`push.register`).
#include "actors/connection/commands/credential_commands.hpp"

namespace caucus {

caf::error prepare_command(const client_context& client, const acting_user&,
                           frame::msg_act& request) {
  request.credential = client.is_api_client() ? credential_kind::key
                       : client.login_ms != 0 ? credential_kind::login
                                              : credential_kind::token;
  if (client.is_api_client())
    request.key = client.user;
  else if (request.credential == credential_kind::token)
    request.key = client.token_created_by;
  request.by_bot = client.is_bot();
  return {};
}

caf::error prepare_command(const client_context& client, const acting_user& by,
                           frame::push_register& request) {
  auto& device = request.device;
  device.is_encrypted = device.kind == push_kind::webhook;
  if (device.is_encrypted)
    device.key = client.services->tokens->encrypt(device.key);
  if (by.user == client.user && !client.has_key)
    request.by_token = client.token;
  return {};
}

} // namespace caucus
