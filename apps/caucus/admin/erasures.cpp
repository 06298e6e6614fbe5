// Writes and reads the list of deleted accounts.
#include "apps/caucus/admin/erasures.hpp"

#include "apps/caucus/admin/requests.hpp"
#include "model/limits/input_files.hpp"
#include "net/protocol/field_reader.hpp"
#include "support/encoding/utf8.hpp"
#include "support/memory_guard.hpp"
#include "support/text_file.hpp"

#include <nlohmann/json.hpp>

#include <fstream>
#include <iostream>
#include <stdexcept>

namespace caucus::cli {

int print_erasures(const admin_options& options) {
  admin_connection node{options};
  std::string lines;
  std::string after;
  std::size_t unfinished = 0;
  do {
    const auto page = nlohmann::json::parse(
      node.ask("GET", "/api/v1/admin/erasures?after=" + after));
    for (const auto& erasure : page.at("erasures")) {
      lines += erasure.dump() + '\n';
      unfinished += erasure.at("done") == erasure.at("total") ? 0 : 1;
    }
    after = page.value("next", "");
  } while (!after.empty());
  if (!(std::cout << lines << std::flush))
    throw std::runtime_error{"cannot write the list of deleted accounts"};
  if (unfinished > 0)
    std::cerr << "  account deletions still in progress: " << unfinished
              << '\n';
  return 0;
}

std::vector<remove_user> read_erasures(const std::string& path) {
  std::ifstream file{path};
  std::vector<remove_user> erasures;
  std::string buffer(limits::erasure_line_bytes_max + 1, '\0');
  std::size_t number = 1;
  for (; file.getline(buffer.data(), std::ssize(buffer)); ++number) {
    const auto line = std::string_view{buffer}.substr(
      0, static_cast<std::size_t>(file.gcount()) - (file.eof() ? 0 : 1));
    const auto json = without_byte_order_mark(line);
    if (json.find_first_not_of(" \t\r") == json.npos)
      continue;
    if (!valid_utf8(json))
      throw std::runtime_error{path + ", line " + std::to_string(number)
                               + ": not UTF-8"};
    auto in = net::field_reader::of_body(json);
    push_checked(
      erasures,
      {.user = in.user("user"),
       .mode = in.choice("messages", {removal_mode::keep, removal_mode::erase}),
       .now_ms = static_cast<unix_ms>(
         in.number("ts", net::field_reader::need::required).value_or(0)),
       .is_replay = true});
    if (!in.ok())
      throw std::runtime_error{path + ", line " + std::to_string(number) + ": "
                               + in.why()};
  }
  if (file.gcount() > 0 && !file.bad())
    throw std::runtime_error{
      path + ", line " + std::to_string(number) + ": longer than "
      + std::to_string(limits::erasure_line_bytes_max) + " bytes"};
  if (!file.eof())
    throw std::runtime_error{"cannot read " + path};
  return erasures;
}

} // namespace caucus::cli
