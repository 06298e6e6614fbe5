// The signed codes of setup links, reset links, files and link previews. A code
// proves only that this cluster has made it. For setup links and reset links, a
// stored row says whether it has been used.
#pragma once

#include "auth/token.hpp"
#include "model/accounts/password_reset.hpp"
#include "model/conversations/link_preview.hpp"

namespace caucus::auth {

/// Where somebody has got a setup link from.
enum class setup_source : std::uint8_t { log, terminal };

[[nodiscard]] std::string
make_setup_code(const token_authority& tokens, unix_ms now,
                setup_source source = setup_source::log);

/// Returns errc::none, bad_token or token_expired.
[[nodiscard]] errc verify_setup_code(const token_authority& tokens,
                                     std::string_view code, unix_ms now,
                                     setup_source source = setup_source::log);

[[nodiscard]] std::string make_reset_code(const token_authority& tokens,
                                          const reset_link& link);

/// Returns errc::none and fills `out`, or returns bad_token or token_expired.
[[nodiscard]] errc verify_reset_code(const token_authority& tokens,
                                     std::string_view code, unix_ms now,
                                     reset_link& out);

/// All that a download needs, so any node can serve it without reading a row.
struct addressed_file {
  std::string object; // its name in the file store
  std::uint64_t size = 0;
  std::string name{};
  std::string type{};
};

struct file_address {
  std::string path; // `/api/v1/files/CODE`
  unix_ms expires_ms = 0;
};

/// The caller has checked that the user may read the file. The address is valid
/// for half of limits::file_address_lifetime to all of it. It changes only once
/// in each half, so that browsers can cache the file.
[[nodiscard]] file_address sign_file_address(const token_authority& tokens,
                                             const addressed_file& file,
                                             unix_ms now);

/// What the CODE of an address says.
struct file_claims {
  addressed_file file;
  unix_ms expires_ms = 0;
};

/// Returns errc::none and fills `out`, or returns bad_token or token_expired.
[[nodiscard]] errc verify_file_code(const token_authority& tokens,
                                    std::string_view code, unix_ms now,
                                    file_claims& out);

/// It is valid for as long as the card's picture waits to be sent.
[[nodiscard]] std::string make_card_code(const token_authority& tokens,
                                         const link_card& card, unix_ms now);

/// Returns errc::none and fills `out`, or returns bad_token or token_expired.
[[nodiscard]] errc verify_card_code(const token_authority& tokens,
                                    std::string_view code, unix_ms now,
                                    link_card& out);

} // namespace caucus::auth
