// Decides whether a token opens an endpoint for operators.
#pragma once

#include "net/http/http_message.hpp"
#include "net/http/http_service.hpp"

namespace caucus::net {

/// Besides operators. An admin must not read direct conversations, so an
/// admin's key gets nothing that leads there: no other key, and no backup.
enum class also_for : std::uint8_t {
  nobody,
  admin_keys,
  service_keys,
  last = service_keys
};

/// Calls either `proceed` or `refuse`, perhaps later and on another thread.
/// `request` need not live longer than the call.
void authorize_operator(admin_service& admin, const http_request& request,
                        also_for others,
                        std::function<void(const token_owner&)> proceed,
                        std::function<void(http_response)> refuse);

} // namespace caucus::net
