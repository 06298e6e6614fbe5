// What every actor that writes an email needs from the settings.
#pragma once

#include "actors/services/live_settings.hpp"
#include "net/outbound/mail/mail_writer.hpp"

namespace caucus {

inline constexpr const char* no_mail_text
  = "This server does not send email. An operator can set smtp-url and "
    "mail-from.";

[[nodiscard]] inline std::string
server_name_in_mail(const live_settings& settings) {
  auto name = settings.welcome.get().server_name;
  return name.empty() ? "Caucus" : name;
}

/// Returns a writer with the server's current name and URL.
[[nodiscard]] inline outbound::mail_writer
make_mail_writer(const live_settings& settings, std::string language) {
  return {server_name_in_mail(settings), settings.mail.get().page_url,
          std::move(language)};
}

} // namespace caucus
