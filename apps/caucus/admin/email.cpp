// Invites the unclaimed accounts, and tests the SMTP settings.
#include "apps/caucus/admin/email.hpp"

#include "apps/caucus/admin/requests.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <random>
#include <thread>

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

/// Repeats the request while the page's emails wait for the SMTP server.
nlohmann::json wait_for_page(admin_connection& node,
                             const nlohmann::json& request) {
  for (;;) {
    try {
      return nlohmann::json::parse(
        node.ask("POST", "/api/v1/admin/activations", request));
    } catch (const rejected_request& why) {
      const auto problem = nlohmann::json::parse(why.body, nullptr, false);
      if (!problem.is_object() || problem.value("code", "") != "rate_limited")
        throw;
      std::cerr << "waiting: " << problem.value("detail", "") << '\n';
      std::this_thread::sleep_for(limits::admin_poll);
    }
  }
}

/// A failure names where to continue, which saves a retry the earlier pages.
nlohmann::json request_page(admin_connection& node, nlohmann::json request) {
  const std::string after = request.at("after");
  if (after.empty())
    request.erase("after");
  try {
    return wait_for_page(node, request);
  } catch (const std::runtime_error&) {
    if (!after.empty())
      std::cerr << "to continue, add --after '" << after << "'\n";
    throw;
  }
}

std::uint32_t draw_run_number() {
  std::random_device random;
  return std::uniform_int_distribution<std::uint32_t>{1, 1'000'000'000}(random);
}

} // namespace

int invite_all(const admin_options& options) {
  nlohmann::json request{
    {"email", options.by_email},    {"days", options.days},
    {"language", options.language}, {"after", options.after},
    {"run", draw_run_number()},     {"resend", options.resends}};
  admin_connection node{options};
  std::size_t sent = 0;
  std::size_t skipped = 0;
  std::size_t printed = 0;
  do {
    const auto page = request_page(node, request);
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
    skipped += page.value("skipped", 0U);
    request["after"] = page.value("next", "");
  } while (request["after"] != "");
  if (skipped > 0)
    std::cerr << "already invited by email: " << skipped
              << " (to email them again, add --resend)\n";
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
