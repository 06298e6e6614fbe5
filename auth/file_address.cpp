// Signs and checks the address of a file.
#include "auth/file_address.hpp"

#include "model/limits/transfers.hpp"
#include "support/codec.hpp"

namespace caucus::auth {

namespace {

constexpr std::string_view file_purpose = "file";

} // namespace

file_address sign_file_address(const token_authority& tokens,
                               const addressed_file& file, unix_ms now) {
  constexpr auto lifetime = in_ms(limits::file_address_lifetime);
  const file_claims content{file, now - now % (lifetime / 2) + lifetime};
  return {"/api/v1/files/" + tokens.seal(file_purpose, to_bytes(content)),
          content.expires_ms};
}

errc verify_file_code(const token_authority& tokens, std::string_view code,
                      unix_ms now, file_claims& out) {
  const auto bytes = tokens.unseal(file_purpose, code);
  if (!bytes || !from_bytes(*bytes, out))
    return errc::bad_token;
  return out.expires_ms <= now ? errc::token_expired : errc::none;
}

} // namespace caucus::auth
