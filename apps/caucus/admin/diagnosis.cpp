// `caucus admin status`, `upgrade check` and `explain`.
#include "apps/caucus/admin/diagnosis.hpp"

#include "apps/caucus/admin/requests.hpp"
#include "apps/caucus/admin/responses.hpp"
#include "apps/caucus/commands.hpp"
#include "model/ids.hpp"
#include "net/http/http_message.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <thread>
#include <utility>

namespace caucus::cli {

namespace {

using nlohmann::json;

/// How long to keep polling while the cluster status is critical. Long enough
/// for a Raft leader election to finish.
constexpr std::chrono::seconds status_retry_time{7};
/// Extra time for the response to the last status retry. The total stays below
/// the 10 s timeout of monitoring systems.
constexpr std::chrono::seconds status_response_timeout{2};

/// Prints the error to stdout, whose first line monitoring systems display.
int print_missing_status(const admin_options& options, bool is_critical,
                         const std::string& problem) {
  const json response{{"health", is_critical ? "critical" : "unknown"},
                      {"problems", json::array({problem})}};
  std::cout << (options.json ? response.dump(-1, ' ', false,
                                             json::error_handler_t::replace)
                                 + '\n'
                             : lines_of_health(response));
  return is_critical ? monitor_critical : monitor_unknown;
}

/// Retries while the status is critical. A shard is briefly leaderless during a
/// leadership transfer, which must not trigger an alert.
std::string ask_status(const admin_options& options) {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + status_retry_time;
  for (std::string text;; std::this_thread::sleep_for(limits::admin_poll)) {
    const auto left
      = std::chrono::round<std::chrono::seconds>(until - steady_clock::now());
    try {
      text = ask(options, "GET", "/api/v1/admin/cluster", json{},
                 admin_request_time, left, until + status_response_timeout);
    } catch (const no_response_error&) {
      if (text.empty())
        throw;
      return text; // use the previous status, which explains the outage
    }
    if (json::parse(text).at("health") != "critical"
        || steady_clock::now() >= until)
      return text;
  }
}

/// Asks whether a node can be stopped safely. If the queried node is
/// unreachable, the answer is no, because it may be restarting.
json ask_stop_check(const admin_options& options) {
  std::string path = "/api/v1/admin/upgrade/check";
  if (options.node_to_stop >= 0)
    path += "?node=" + std::to_string(options.node_to_stop);
  try {
    return json::parse(ask(options, "GET", path));
  } catch (const no_response_error& why) {
    return {{"may_stop", false}, {"obstacles", json::array({why.what()})}};
  }
}

/// Parses a conversation ID. Also accepts the percent-encoded ID from a message
/// link, and the two usernames of a direct conversation in either order.
conv_id parse_conversation(const std::string& text) {
  const conv_id conv{net::path_decoded(text).value_or("")};
  if (!valid_conv_id(conv.value()))
    throw wrong_options{
      "expected a conversation id, such as a:general, d:ann:bob or g:123"};
  const auto participants = participants_of(conv);
  return participants.empty()
           ? conv
           : direct_conv_id(participants.front(), participants.back());
}

} // namespace

int print_status(const admin_options& options) {
  try {
    if (!options.data.empty() && !runs_without_key(options.data))
      // Validate --data first, so that a wrong path is reported as UNKNOWN
      // rather than CRITICAL.
      (void)authority_of(options.data);
    const auto text = ask_status(options);
    const auto response = json::parse(text);
    const auto health = response.at("health").get<std::string>();
    std::cout << (options.json
                    ? text + '\n'
                    : lines_of_health(response) + table_of_nodes(response));
    if (health == "ok")
      return monitor_ok;
    return health == "warning" ? monitor_warning : monitor_critical;
  } catch (const no_response_error& why) {
    return print_missing_status(options, true, why.what());
  } catch (const json::exception&) {
    return print_missing_status(options, false, "this is not a Caucus node");
  } catch (const std::exception& why) {
    return print_missing_status(options, false, why.what());
  }
}

int check_upgrade(const admin_options& options) {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + std::chrono::seconds{options.wait_s};
  const auto subject = options.node_to_stop < 0
                         ? std::string{"the next node"}
                         : "node " + std::to_string(options.node_to_stop);
  for (std::string said;; std::this_thread::sleep_for(limits::admin_poll)) {
    const auto response = ask_stop_check(options);
    const bool may_stop = response.at("may_stop") == true;
    const auto line = line_of_stop_check(response, subject);
    if (may_stop || steady_clock::now() >= until) {
      std::cout << (options.json ? response.dump() + '\n' : line);
      return may_stop ? 0 : 1;
    }
    if (std::exchange(said, line) != line)
      std::cerr << "  " << line;
  }
}

int explain_message(const admin_options& options) {
  const auto conv = parse_conversation(options.conv);
  if (!options.user.empty() && !valid_user_id(options.user))
    throw wrong_options{"--user must be a valid username"};
  const auto path = "/api/v1/admin/deliveries/" + conv.value() + '/'
                    + std::to_string(options.seq) + "?user=" + options.user
                    + "&after=";
  admin_connection node{options};
  auto all = json::parse(node.ask("GET", path));
  for (auto after = all.value("next", ""); !after.empty();) {
    const auto page = json::parse(node.ask("GET", path + after));
    for (const auto& member : page.at("members"))
      all.at("members").push_back(member);
    after = page.value("next", "");
  }
  all.erase("next");
  std::cout << (options.json ? all.dump() + '\n' : lines_of_delivery(all));
  if (!options.json && !options.user.empty() && all.at("members").empty())
    std::cout << options.user << " is not a member of this conversation\n";
  return 0;
}

} // namespace caucus::cli
