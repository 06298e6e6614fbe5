// Plans and creates the users and conversations of the `day` scenario.
#include "apps/caucus/load/day/company.hpp"

#include "apps/caucus/load/progress.hpp"
#include "model/limits.hpp"
#include "support/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <numeric>
#include <set>
#include <stdexcept>
#include <utility>

namespace caucus::cli {

namespace {

/// A connection runs most set-up commands one at a time, so several connections
/// are needed to share disk syncs.
constexpr std::size_t setup_connections = 16;

/// The example subscription keys from RFC 8291.
constexpr std::string_view web_push_keys
  = R"("p256dh":"BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4)"
    R"(bjyPjs7Vd8pZGH6SRpkNtoIAiw4","auth":"BTBZMqHH6r4Tts7J_aSIgg")";

void plan_rooms(company& firm) {
  std::set<std::pair<std::size_t, std::size_t>> pairs;
  for (std::size_t user = 0; user < firm.size; ++user)
    for (std::size_t step = 1; step <= habits::partners / 2; ++step)
      if (const auto other = (user + step) % firm.size; other != user)
        pairs.emplace(std::min(user, other), std::max(user, other));
  for (const auto& [low, high] : pairs)
    firm.rooms.push_back({"d:" + firm.user_of(low) + ':' + firm.user_of(high),
                          {low, high},
                          habits::direct.share / habits::partners,
                          habits::direct.history});
  for (const auto& kind : habits::groups)
    for (std::size_t first = 0; first < firm.size; first += kind.members) {
      std::vector<std::size_t> members(
        std::min(kind.members, firm.size - first));
      std::iota(members.begin(), members.end(), first);
      firm.rooms.push_back(
        {fmt::format("a:{}-{}-{}", firm.name, kind.members, first),
         std::move(members), kind.share, kind.history});
    }
}

/// Divides each online user's `history` messages among the conversations, and
/// drops the conversations without an online member.
void plan_traffic(company& firm, std::size_t history) {
  for (auto& room : firm.rooms) {
    for (const auto user : room.members)
      room.online += std::ranges::binary_search(firm.online, user) ? 1 : 0;
    room.history += static_cast<std::size_t>(
      static_cast<double>(history * room.online) * room.share / 100);
  }
  std::erase_if(firm.rooms, [](const auto& room) { return room.online == 0; });
}

/// Creates the users and conversations of simulated companies, using the API
/// key.
class company_creator {
public:
  explicit company_creator(load_context& run)
    : run_(run), service_{account{.user = "", .token = run.options.key}} {
    connection_.add(service_, std::vector<std::size_t>(setup_connections));
    connection_.open(run.loop, opening_max, loop::clock::now() + setup_max,
                     [] {});
  }

  void create(const company& firm) {
    // A marker account with the company's name shows that an earlier run has
    // completely created this simulated company.
    const auto marker = R"(,"user":")" + firm.name + '"';
    bool exists = false;
    ++pending_;
    connection_[0].ask("user.info", marker, [&](const frame_item& response) {
      --pending_;
      exists = response.type == frame_item::kind::reply;
    });
    await_responses();
    if (exists)
      return;
    for (std::size_t user = 0; user < firm.size; ++user)
      insist(
        "user.put",
        fmt::format(R"(,"user":"{}","name":"Person {}","restricted":false)",
                    firm.user_of(user), user));
    await_responses();
    for (const auto& room : firm.rooms)
      insist("conv.put", fields_of(firm, room),
             [this, &firm, &room](const frame_item&) { fill(firm, room, 0); });
    await_responses();
    if (!run_.options.push_url.empty())
      add_push_devices(firm);
    insist("user.put", marker);
    await_responses();
  }

  void create_users(const std::vector<account>& accounts) {
    for (const auto& each : accounts)
      insist("user.put",
             fmt::format(R"(,"user":"{}","restricted":false)", each.user));
    await_responses();
  }

  void add_tokens(std::vector<account>& accounts) {
    for (auto& each : accounts)
      insist("user.token", R"(,"user":")" + each.user + '"',
             [&each](const frame_item& response) {
               each.token = string_after(response.text, R"("token")");
             });
    await_responses();
  }

private:
  static std::string fields_of(const company& firm, const company::room& room) {
    if (room.is_direct())
      return fmt::format(R"(,"conv":"{}")", room.conv);
    std::vector<std::string> users;
    for (const auto user : room.members)
      users.push_back(firm.user_of(user));
    return fmt::format(R"(,"conv":"{}","title":"Team","members":["{}"])",
                       room.conv, fmt::join(users, R"(",")"));
  }

  void add_push_devices(const company& firm) {
    for (std::size_t user = 0; user < firm.size; ++user)
      insist("push.register",
             fmt::format(R"(,"as":"{0}","device":"phone","kind":"webpush",)"
                         R"("url":"{1}/{0}",{2})",
                         firm.user_of(user), run_.options.push_url,
                         web_push_keys));
    await_responses();
  }

  /// Imports the history from the message `first` on.
  void fill(const company& firm, const company::room& room, std::size_t first) {
    const auto end
      = std::min(room.history, first + limits::import_messages_max);
    const auto now_ms = std::chrono::system_clock::now().time_since_epoch()
                        / std::chrono::milliseconds{1};
    std::vector<std::string> messages;
    for (auto i = first; i < end; ++i)
      messages.push_back(fmt::format(
        R"({{"from":"{}","ts":{},"cid":"old-{}-{}","body":{{"text":"{}"}}}})",
        firm.user_of(room.members[i % room.members.size()]), now_ms, now_ms, i,
        random_sentence(random_)));
    insist("msg.import",
           fmt::format(R"(,"conv":"{}","messages":[{}])", room.conv,
                       fmt::join(messages, ",")),
           [this, &firm, &room, end](const frame_item&) {
             if (end < room.history)
               fill(firm, room, end);
           });
  }

  /// Sends a command, and retries it while the error is retryable.
  void insist(const std::string& op, const std::string& fields,
              const client::response_handler& then = {}) {
    ++pending_;
    auto& connection = connection_[sent_++ % connection_.size()];
    connection.ask(op, fields, [=, this](const frame_item& response) {
      --pending_;
      if (response.type == frame_item::kind::reply)
        return then ? then(response) : void();
      if (response.text.find(R"("retry":true)") == std::string_view::npos)
        throw std::runtime_error{op + " failed: " + std::string{response.text}};
      ++pending_;
      run_.loop.at(loop::clock::now() + pause_after_rejection, [=, this] {
        --pending_;
        insist(op, fields, then);
      });
    });
  }

  void await_responses() {
    const auto in_time
      = run_.loop.run_until(loop::clock::now() + setup_max, [this] {
          return pending_ == 0 || connection_.lost() > 0;
        });
    if (!in_time || connection_.lost() > 0)
      throw std::runtime_error{"timed out creating users "
                               + connection_.failure()};
  }

  load_context& run_;
  std::vector<account> service_;
  client_pool connection_;
  std::mt19937 random_{1};
  std::size_t sent_ = 0;
  std::size_t pending_ = 0; // commands in flight or awaiting a retry
};

} // namespace

std::string company::user_of(std::size_t user) const {
  // Zero padding makes IDs sort numerically, as direct conversation IDs
  // require.
  return fmt::format("{}-{:03}", name, user);
}

std::size_t company::index_of_user(std::string_view user) const {
  if (user.size() <= name.size() || !user.starts_with(name))
    return size;
  return std::min<std::size_t>(leading_number(user.substr(name.size() + 1)),
                               size);
}

std::vector<company> plan_companies(const std::string& prefix,
                                    const load_options& options) {
  const auto has_offline = !options.push_url.empty();
  const auto factor = has_offline ? habits::users_per_online_user : 1;
  const auto user_count = options.users * factor;
  std::vector<company> companies;
  for (std::size_t first = 0; first < user_count;
       first += habits::company_size) {
    auto& firm = companies.emplace_back();
    firm.size = std::min(habits::company_size, user_count - first);
    firm.name = fmt::format("{}-{}{}", prefix, has_offline ? 'p' : 'c',
                            first + firm.size);
    for (std::size_t user = 0; user < firm.size; ++user)
      if (user / habits::online_together % factor == 0)
        firm.online.push_back(user);
    plan_rooms(firm);
    plan_traffic(firm, options.history);
  }
  return companies;
}

std::vector<account> create_companies(load_context& run,
                                      const std::vector<company>& companies) {
  company_creator creator{run};
  progress meter{"users and their conversations"};
  std::vector<account> accounts;
  for (const auto& firm : companies) {
    creator.create(firm);
    for (const auto user : firm.online)
      accounts.push_back({.user = firm.user_of(user), .token = ""});
    meter.show(accounts.size(), run.options.users);
  }
  creator.add_tokens(accounts);
  return accounts;
}

std::vector<account> make_accounts_with_key(load_context& run,
                                            const std::string& prefix) {
  std::vector<account> accounts;
  for (std::size_t i = 0; i < run.options.users; ++i)
    accounts.push_back({.user = fmt::format("{}-{}", prefix, i), .token = ""});
  company_creator creator{run};
  creator.create_users(accounts);
  creator.add_tokens(accounts);
  return accounts;
}

std::string random_word(std::mt19937& random) {
  const auto rank = static_cast<std::uint64_t>(
    std::pow(habits::vocabulary, std::uniform_real_distribution<>{}(random)));
  std::string word;
  // Knuth's multiplicative hash spreads the words over the alphabet.
  for (auto rest = rank * 2654435761U; word.size() < 5; rest /= 26)
    word += static_cast<char>('a' + rest % 26);
  return word;
}

std::string random_sentence(std::mt19937& random) {
  std::string text;
  while (text.size() < habits::text_bytes)
    text += random_word(random) + ' ';
  text.resize(habits::text_bytes);
  return text;
}

} // namespace caucus::cli
