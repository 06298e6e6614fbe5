// Decides whether a token opens an endpoint for operators.
#include "net/http/operator_access.hpp"

namespace caucus::net {

namespace {

http_response refusal_of_token(errc code, also_for others) {
  if (code != errc::forbidden)
    return http_error(code, {});
  return http_error(code,
                    name_in({"only operators may do that",
                             "only operators and admins' keys may do that",
                             "only services and operators may do that"},
                            others));
}

bool includes_key(also_for others, user_role role) {
  return others
         == (role == user_role::service ? also_for::service_keys
                                        : also_for::admin_keys);
}

} // namespace

void authorize_operator(admin_service& admin, const http_request& request,
                        also_for others,
                        std::function<void(const token_owner&)> proceed,
                        std::function<void(http_response)> refuse) {
  if (!same_origin(request.origin, request.host))
    return refuse(http_error(errc::forbidden, "another site's page"));
  if (!request.as.empty() || query_has(request.target, "as"))
    return refuse(
      http_error(errc::forbidden, "this cannot be done for a user"));
  const auto token = bearer_token(request.authorization);
  if (admin.is_login(token))
    return admin.check_operator(token, [=](errc code, const user_id& person) {
      if (code == errc::none)
        proceed({.person = person});
      else
        refuse(refusal_of_token(code, others));
    });
  const auto code = others == also_for::service_keys
                      ? admin.check_back_end(token)
                      : admin.check_admin(token);
  if (code != errc::none)
    return refuse(refusal_of_token(code, others));
  const auto owner = admin.owner_of(token);
  if (!owner)
    return refuse(refusal_of_token(errc::bad_token, others));
  if (!owner->is_operator() && !includes_key(others, owner->role))
    return refuse(refusal_of_token(errc::forbidden, others));
  proceed(*owner);
}

} // namespace caucus::net
