// Invites the unclaimed accounts, and tests the SMTP settings.
#include "apps/caucus/admin/email.hpp"

#include "apps/caucus/admin/requests.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace caucus::cli {

namespace {

/// Quotes a field (RFC 4180). A leading apostrophe stops spreadsheets from
/// running a name as a formula.
std::string write_csv_field(const std::string& text) {
  std::string field = text.find_first_of("=+-@") == 0 ? "\"'" : "\"";
  for (const char c : text)
    field += c == '"' ? std::string{"\"\""} : std::string{c};
  return field + '"';
}

/// A failure names where to continue, so that a retry repeats at most one page.
nlohmann::json request_page(const admin_options& options,
                            nlohmann::json request) {
  const std::string after = request.at("after");
  if (after.empty())
    request.erase("after");
  try {
    return nlohmann::json::parse(
      ask(options, "POST", "/api/v1/admin/activations", request));
  } catch (const std::runtime_error&) {
    if (!after.empty())
      std::cerr << "to continue, add --after '" << after << "'\n";
    throw;
  }
}

} // namespace

int invite_all(const admin_options& options) {
  nlohmann::json request{{"email", options.by_email},
                         {"days", options.days},
                         {"language", options.language},
                         {"after", options.after}};
  std::size_t sent = 0;
  std::size_t printed = 0;
  do {
    const auto page = request_page(options, request);
    for (const auto& row : page.at("users")) {
      if (row.contains("error"))
        std::cerr << row.value("user", "") << ": " << row.value("error", "")
                  << '\n';
      if (!row.contains("link")) {
        ++sent;
        continue;
      }
      if (printed++ == 0)
        std::cout << "user,name,email,link\n";
      for (const auto* field : {"user", "name", "email"})
        std::cout << write_csv_field(row.value(field, "")) << ',';
      std::cout << write_csv_field(row.at("link")) << std::endl;
    }
    request["after"] = page.value("next", "");
  } while (request["after"] != "");
  if (options.by_email)
    std::cerr << "invitations sent by email: " << sent << '\n';
  std::cerr << "links to pass on yourself: " << printed << '\n';
  return std::cout && !(options.by_email && printed > 0) ? 0 : 1;
}

int send_test_email(const admin_options& options) {
  ask(options, "POST", "/api/v1/admin/email/test",
      {{"address", options.address}, {"language", options.language}});
  std::cout << "the SMTP server accepted an email to " << options.address
            << '\n';
  return 0;
}

} // namespace caucus::cli
