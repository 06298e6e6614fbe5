// Answers `GET /api/v1/invites/{code}`, which needs no token.
#pragma once

#include "net/http/http_message.hpp"
#include "net/http/http_service.hpp"

namespace caucus::net {

inline constexpr std::string_view invites_prefix = "/api/v1/invites/";

/// The request's path must start with `invites_prefix`.
void answer_invite_preview(http_service& service, const http_request& request,
                           std::function<void(http_response)> done);

} // namespace caucus::net
