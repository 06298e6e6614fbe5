// Sends the people, conversations and messages of an export to a node.
#include "cli/import/importer.hpp"

#include "cli/import/json_parts.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

namespace caucus::cli {

namespace {

using nlohmann::json;

/// Leaves room for the command around the messages.
constexpr std::size_t batch_bytes_limit = limits::http_body_bytes_max - 1024;
/// Members in one `conv.put`: their names must fit into a request.
constexpr std::size_t members_at_once = 500;

std::string dump(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// A name or a title, which Caucus keeps on one line.
std::string label_of(std::string text, std::size_t max) {
  std::ranges::replace_if(
    text,
    [](char c) { return static_cast<unsigned char>(c) < ' ' || c == 127; },
    ' ');
  return text.find_first_not_of(' ') == std::string::npos
           ? ""
           : cut_text(std::move(text), max);
}

json body_of(const old_post& post, const std::string& text) {
  if (post.parent_cid.empty())
    return {{"text", text}};
  return {{"text", "> " + post.parent_text + '\n' + text},
          {"reply_to", post.parent_cid}};
}

class import_run {
public:
  import_run(chat_export& from, const command_runner& run,
             const std::function<void()>& show)
    : from_(from), run_(run), show_(show) {}

  import_result work() {
    for (std::size_t i = 0; i < from_.people.size();
         i += limits::frame_commands_max)
      add_people(i);
    for (std::size_t i = 0; i < from_.rooms.size(); ++i) {
      const auto& room = from_.rooms[i];
      if (!add_room(room) || (from_.is_live && !find_newest(room.conv)))
        continue;
      ++result_.rooms;
      from_.read(i, [&](old_post post) { add_post(room.conv, post); });
      flush(room.conv);
      put_owner(room);
      show_();
    }
    return std::move(result_);
  }

private:
  /// Returns one answer for each command.
  json ask(const json& commands) {
    return ask(dump(commands), commands.size());
  }

  json ask_one(const json& command) {
    return ask(json::array({command})).front();
  }

  json ask(const std::string& commands, std::size_t count) {
    auto answers = parse_json(run_(commands));
    if (!answers.is_array() || answers.size() != count)
      throw std::runtime_error{"the node has sent no answer to a command"};
    return answers;
  }

  /// Whether the command was carried out. If not, counts the reason.
  bool is_done(const json& answer, const std::string& name) {
    const auto& error = part_of(answer, "err");
    if (!error.is_null())
      ++result_.refused[name + ": " + text_in(error, "text")];
    return error.is_null();
  }

  /// Creates missing users. A user who has not logged in yet gets the current
  /// password from the old system. Other users stay unchanged.
  void add_people(std::size_t first) {
    const auto last
      = std::min(first + limits::frame_commands_max, from_.people.size());
    auto questions = json::array();
    for (auto i = first; i < last; ++i)
      questions.push_back(
        {{"op", "user.info"}, {"user", from_.people[i].user}});
    const auto found = ask(questions);
    auto commands = json::array();
    for (auto i = first; i < last; ++i) {
      const auto& answer = found[i - first];
      const auto& person = from_.people[i];
      if (text_in(part_of(answer, "err"), "code") == "user_not_found"
          || (!person.password_hash.empty()
              && part_of(part_of(answer, "ok"), "last_seen") == 0))
        commands.push_back(new_user(person));
      else if (is_done(answer, "a user"))
        users_.insert(from_.people[i].user);
    }
    if (commands.empty())
      return;
    const auto made = ask(commands);
    for (std::size_t i = 0; i < made.size(); ++i)
      if (is_done(made[i], "a user")) {
        users_.insert(text_in(commands[i], "user"));
        if (flag_in(part_of(made[i], "ok"), "is_new"))
          ++result_.people;
      }
  }

  static json new_user(const old_person& person) {
    json command{{"op", "user.put"}, {"user", person.user}};
    if (const auto name = label_of(person.name, limits::name_bytes_max);
        !name.empty())
      command["name"] = name;
    if (person.disabled)
      command["disabled"] = true;
    if (!person.password_hash.empty())
      command["password_hash"] = person.password_hash;
    return command;
  }

  bool add_room(const old_room& room) {
    const auto people = people_in(conv_id{room.conv});
    if (!people.empty()) {
      const json command{{"op", "conv.create"},
                         {"as", people.front().value()},
                         {"kind", "direct"},
                         {"members", json::array({people.back().value()})}};
      return is_done(ask_one(command), "a direct conversation");
    }
    json command{{"op", "conv.put"}, {"conv", room.conv}, {"open", room.open}};
    if (const auto title = label_of(room.title, limits::title_bytes_max);
        !title.empty())
      command["title"] = title;
    auto next = room.members.begin();
    do {
      auto some = json::array();
      for (; next != room.members.end() && some.size() < members_at_once;
           ++next)
        if (users_.contains(*next)) // one unknown name would stop all
          some.push_back(*next);
      command["members"] = std::move(some);
      if (!is_done(ask_one(command), room.conv))
        return false;
    } while (next != room.members.end());
    return true;
  }

  /// Call it after the messages are imported, so that they get the same
  /// positions as in the old system.
  void put_owner(const old_room& room) {
    if (!users_.contains(room.owner))
      return;
    const json command{{"op", "conv.update"},
                       {"conv", room.conv},
                       {"members", json::array({room.owner})},
                       {"role", "owner"}};
    (void)is_done(ask_one(command), "the owner of " + room.conv);
  }

  /// Finds the messages of the last import. The node would also skip
  /// duplicates, but only for a week, and more slowly.
  bool find_newest(const std::string& conv) {
    newest_.clear();
    known_until_ = -1;
    const json command{{"op", "msg.history"},
                       {"conv", conv},
                       {"limit", limits::history_page_max},
                       {"linearizable", true}};
    const auto answer = ask_one(command);
    const auto& page = part_of(answer, "ok");
    std::int64_t first = 0;
    std::int64_t last = 0;
    for (const auto& one : list_in(page, "messages")) {
      if (!flag_in(one, "imported"))
        continue;
      newest_.insert(text_in(one, "from") + ' ' + text_in(one, "cid"));
      last = part_of(one, "ts").get<std::int64_t>();
      first = first == 0 ? last : first;
    }
    // If the whole page has one timestamp, others with it may be missing.
    if (flag_in(page, "more") && first > 0)
      known_until_ = first < last ? first : first - 1;
    return is_done(answer, "the history of " + conv);
  }

  void add_post(const std::string& conv, old_post& post) {
    if (post.ts <= known_until_
        || newest_.contains(post.from + ' ' + post.cid)) {
      ++result_.known;
      return show_();
    }
    // A body that is JSON keeps its bytes.
    auto body = post.body.empty() ? dump(body_of(post, post.text)) : post.body;
    if (body.size() > limits::body_bytes_max) {
      ++from_.left_out["ends of very long messages"];
      for (auto max = limits::body_bytes_max;
           body.size() > limits::body_bytes_max; max = max * 3 / 4)
        body = dump(body_of(post, cut_text(post.text, max) + "..."));
    }
    json fields{{"from", post.from}, {"ts", post.ts}, {"cid", post.cid}};
    if (post.mentions.size() > limits::mentions_max)
      post.mentions.resize(limits::mentions_max);
    if (!post.mentions.empty())
      fields["mentions"] = post.mentions;
    auto message = dump(fields);
    message.pop_back();
    message += R"(,"body":)" + body + '}';
    if (count_ == limits::import_messages_max
        || messages_.size() + message.size() >= batch_bytes_limit)
      flush(conv);
    messages_ += (count_++ == 0 ? "" : ",") + message;
  }

  void flush(const std::string& conv) {
    if (count_ == 0)
      return;
    const auto count = std::exchange(count_, 0);
    const auto answer
      = ask(R"([{"op":"msg.import","conv":)" + dump(conv) + R"(,"messages":[)"
              + std::exchange(messages_, {}) + "]}]",
            1)
          .front();
    if (is_done(answer, "messages of " + conv)) {
      const auto& added = part_of(part_of(answer, "ok"), "added");
      const auto fresh
        = added.is_number_unsigned() ? added.get<std::uint64_t>() : 0;
      result_.messages += fresh;
      result_.known += count - std::min<std::uint64_t>(count, fresh);
    }
    show_();
  }

  chat_export& from_;
  const command_runner& run_;
  const std::function<void()>& show_;
  std::string messages_;        // not sent yet, with commas between them
  std::size_t count_ = 0;       // of these
  std::set<std::string> users_; // all who exist in Caucus
  // Caucus has all messages of this room until `known_until_` (ms). `newest_`
  // has the author and cid of its newer messages.
  std::int64_t known_until_ = -1;
  std::set<std::string> newest_;
  import_result result_;
};

} // namespace

import_result import_history(chat_export& from, const command_runner& run,
                             const std::function<void()>& show) {
  return import_run{from, run, show}.work();
}

} // namespace caucus::cli
