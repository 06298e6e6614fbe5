// A plain-text email, and its wire format.
#pragma once

#include "model/settings/server_settings.hpp"
#include "net/outbound/sender.hpp"

namespace caucus::outbound {

struct mail {
  std::string to{};      // must be a `valid_email`
  std::string subject{}; // UTF-8
  std::string text{};    // UTF-8, with "\n" between lines
  /// If set, mail clients offer one-click unsubscribe, and POST to this URL.
  std::string unsubscribe_url{};
};

/// Replaces control characters with spaces, so that user input cannot forge a
/// header or a line of an email.
[[nodiscard]] std::string one_line(std::string_view text);

/// Builds the SMTP request, with a message in the format of RFC 5322 and RFC
/// 2047. Unsubscribing follows RFC 8058.
[[nodiscard]] request make_smtp_request(const mail& content,
                                        const mail_settings& settings,
                                        unix_ms now);

} // namespace caucus::outbound
