// The signed address of a file. It has all that a download needs, so any node
// can serve it without a token, and without reading a row.
#pragma once

#include "auth/token.hpp"

namespace caucus::auth {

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

} // namespace caucus::auth
