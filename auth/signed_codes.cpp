// Signs and verifies the codes embedded in URLs, such as password reset links
// and file downloads.
#include "auth/signed_codes.hpp"

#include "model/limits.hpp"
#include "model/limits/files.hpp"
#include "model/limits/mail.hpp"
#include "model/limits/transfers.hpp"
#include "support/codec.hpp"

namespace caucus::auth {

namespace {

constexpr std::string_view reset_purpose = "reset";
constexpr std::string_view file_purpose = "file";
constexpr std::string_view preview_purpose = "link preview";
constexpr std::string_view unsubscribe_purpose = "unsubscribe";

std::string email_purpose(const std::string& address) {
  return "email <" + address + '>';
}

std::string_view purpose_of(setup_source source) {
  return source == setup_source::log ? "setup" : "setup on demand";
}

struct setup_claims {
  unix_ms expires_ms = 0;
};

struct preview_claims {
  link_preview_data preview{};
  unix_ms expires_ms = 0;
};

template <class Claims>
errc verify_sealed(const token_authority& tokens, std::string_view purpose,
                   std::string_view code, unix_ms now, Claims& out) {
  // Signed codes for file downloads and link previews embed metadata, so the
  // size limit does not apply.
  if (purpose != file_purpose && purpose != preview_purpose
      && code.size() > limits::access_code_bytes_max)
    return errc::bad_token;
  const auto bytes = tokens.unseal(purpose, code, now);
  if (!bytes || !from_bytes(*bytes, out))
    return errc::bad_token;
  return out.expires_ms <= now ? errc::token_expired : errc::none;
}

} // namespace

std::string make_setup_code(const token_authority& tokens, unix_ms now,
                            setup_source source) {
  const setup_claims content{now + in_ms(limits::access_link_lifetime)};
  return tokens.seal(purpose_of(source), to_bytes(content));
}

errc verify_setup_code(const token_authority& tokens, std::string_view code,
                       unix_ms now, setup_source source) {
  setup_claims content;
  return verify_sealed(tokens, purpose_of(source), code, now, content);
}

std::string make_reset_code(const token_authority& tokens,
                            const reset_link& link) {
  return tokens.seal(reset_purpose, to_bytes(link));
}

errc verify_reset_code(const token_authority& tokens, std::string_view code,
                       unix_ms now, reset_link& out) {
  return verify_sealed(tokens, reset_purpose, code, now, out);
}

std::string make_email_code(const token_authority& tokens,
                            const std::string& address,
                            const email_claims& claims) {
  return tokens.seal(email_purpose(address), to_bytes(claims));
}

errc verify_email_code(const token_authority& tokens,
                       const std::string& address, std::string_view code,
                       unix_ms now, email_claims& out) {
  return verify_sealed(tokens, email_purpose(address), code, now, out);
}

std::string make_unsubscribe_code(const token_authority& tokens,
                                  const user_id& user, std::string_view address,
                                  unix_ms now) {
  const unsubscribe_claims content{
    user, now + in_ms(limits::unsubscribe_link_lifetime), stable_hash(address)};
  return tokens.seal(unsubscribe_purpose, to_bytes(content));
}

errc verify_unsubscribe_code(const token_authority& tokens,
                             std::string_view code, unix_ms now,
                             unsubscribe_claims& out) {
  return verify_sealed(tokens, unsubscribe_purpose, code, now, out);
}

file_address sign_file_address(const token_authority& tokens,
                               const addressed_file& file, unix_ms now) {
  constexpr auto lifetime = in_ms(limits::file_address_lifetime);
  const file_claims content{file, now - now % (lifetime / 2) + lifetime};
  return {"/api/v1/files/" + tokens.seal(file_purpose, to_bytes(content)),
          content.expires_ms};
}

errc verify_file_code(const token_authority& tokens, std::string_view code,
                      unix_ms now, file_claims& out) {
  return verify_sealed(tokens, file_purpose, code, now, out);
}

std::string make_preview_code(const token_authority& tokens,
                              const link_preview_data& preview, unix_ms now) {
  const preview_claims content{preview, now + in_ms(limits::upload_lifetime)};
  return tokens.seal(preview_purpose, to_bytes(content));
}

errc verify_preview_code(const token_authority& tokens, std::string_view code,
                         unix_ms now, link_preview_data& out) {
  preview_claims content;
  const auto error = verify_sealed(tokens, preview_purpose, code, now, content);
  out = std::move(content.preview);
  return error;
}

} // namespace caucus::auth
