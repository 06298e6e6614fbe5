// Polls the admin API until no node is scrubbing.
#include "apps/caucus/admin/scrub.hpp"

#include "apps/caucus/admin/requests.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <thread>

namespace caucus::cli {

namespace {

constexpr const char* scrub_path = "/api/v1/admin/scrub";
constexpr std::chrono::milliseconds scrub_poll_pause{250};
constexpr std::chrono::seconds scrub_progress_pause{2};
constexpr int scrub_found_damage = 1;
constexpr int scrub_is_incomplete = 3;

/// Returns an empty string if no node is scrubbing.
std::string describe_scrub_progress(const nlohmann::json& scrub) {
  std::string text;
  for (const auto& node : scrub.at("nodes"))
    if (node.at("running").get<bool>())
      text += (text.empty() ? "node " : ", node ") + node.at("node").dump()
              + ": " + node.at("percent").dump() + '%';
  return text;
}

nlohmann::json wait_for_scrub(const admin_options& options) {
  admin_connection connection{options};
  const auto started
    = nlohmann::json::parse(connection.ask("POST", scrub_path));
  auto scrub = started;
  auto print_at = std::chrono::steady_clock::now();
  for (std::string text; !(text = describe_scrub_progress(scrub)).empty();) {
    if (const auto now = std::chrono::steady_clock::now(); now >= print_at) {
      std::cerr << "  scrubbing: " << text << std::endl;
      print_at = now + scrub_progress_pause;
    }
    std::this_thread::sleep_for(scrub_poll_pause);
    scrub = nlohmann::json::parse(connection.ask("GET", scrub_path));
  }
  // A node that has missed the start reports an older scrub.
  for (auto& node : scrub.at("nodes")) {
    const auto has_started = [&node](const nlohmann::json& first) {
      return first.at("node") == node.at("node") && first.at("running") == true;
    };
    if (std::ranges::none_of(started.at("nodes"), has_started)
        && node.at("unchecked").empty())
      node.at("unchecked").push_back("this node: it has missed the start");
  }
  return scrub;
}

int find_scrub_exit_code(const nlohmann::json& scrub) {
  bool is_complete = scrub.at("unconfirmed").empty();
  for (const auto& node : scrub.at("nodes")) {
    if (!node.at("damage").empty())
      return scrub_found_damage;
    is_complete = is_complete && node.at("unchecked").empty();
  }
  return is_complete ? 0 : scrub_is_incomplete;
}

void print_scrub(const nlohmann::json& scrub, int code) {
  for (const auto& node : scrub.at("nodes")) {
    const auto label = "node " + node.at("node").dump() + ": ";
    for (const auto& text : node.at("damage"))
      std::cout << label << "DAMAGED: " << text.get<std::string>() << '\n';
    for (const auto& text : node.at("unchecked"))
      std::cout << label << "not checked: " << text.get<std::string>() << '\n';
  }
  if (code == scrub_found_damage)
    std::cout << "DAMAGED: `caucus admin status` shows what to do. A search "
                 "index is rebuilt automatically\n";
  else if (code == scrub_is_incomplete)
    std::cout << "INCOMPLETE: no damage was found, but not everything was "
                 "checked. Shards not compared: "
              << scrub.at("unconfirmed").size() << '\n';
  else
    std::cout << "intact: no node has found any damage\n";
}

} // namespace

int run_scrub(const admin_options& options) {
  nlohmann::json scrub;
  try {
    scrub = wait_for_scrub(options);
  } catch (const std::runtime_error& why) { // exit code 1 would mean damage
    std::cerr << "caucus: " << why.what() << '\n';
    return scrub_is_incomplete;
  }
  const auto code = find_scrub_exit_code(scrub);
  if (options.json)
    std::cout << scrub.dump() << '\n';
  else
    print_scrub(scrub, code);
  return code;
}

} // namespace caucus::cli
