// Reads an export of Slack: a zip file with lists of users and channels, and a
// folder for each channel with one file for each day.
#include "cli/import/chat_export.hpp"
#include "cli/import/json_parts.hpp"
#include "model/ids.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <set>
#include <stdexcept>
#include <unordered_map>

namespace caucus::cli {

namespace {

using nlohmann::json;

const std::string cid_prefix = "slack-";

/// Reads `1512085950.000216`: seconds, and a number that makes it unique. 0 if
/// it has another form.
std::int64_t read_slack_time(const std::string& ts) {
  constexpr std::size_t seconds_digits_max = 11;
  const auto dot = ts.find('.');
  if (dot == std::string::npos || dot > seconds_digits_max
      || ts.size() != dot + 7
      || ts.find_first_not_of("0123456789.") != std::string::npos)
    return 0;
  std::int64_t seconds = 0;
  std::int64_t ms = 0;
  std::from_chars(ts.data(), ts.data() + dot, seconds);
  std::from_chars(ts.data() + dot + 1, ts.data() + dot + 4, ms);
  return seconds * 1000 + ms;
}

void replace_all(std::string& text, std::string_view old, char fresh) {
  std::string result;
  std::size_t from = 0;
  for (auto at = text.find(old); at != std::string::npos;
       at = text.find(old, from)) {
    result.append(text, from, at - from).push_back(fresh);
    from = at + old.size();
  }
  text = result.append(text, from);
}

/// Whether somebody wrote the message. The others are notices, such as joins.
bool is_written(const std::string& subtype) {
  static const std::set<std::string> written{"", "bot_message", "file_share",
                                             "me_message", "thread_broadcast"};
  return written.contains(subtype);
}

class slack_export : public chat_export {
public:
  slack_export(file_source files, id_source ids) : files_(std::move(files)) {
    unit = "days of conversations";
    add_people(ids);
    for (const auto* file :
         {"channels.json", "groups.json", "mpims.json", "dms.json"})
      add_rooms(file);
    find_days();
  }

  void read(std::size_t room, const sink& take) override {
    threads_.clear();
    for (const auto& name : days_[folders_.at(room)]) {
      std::vector<old_post> posts;
      for (const auto& one : parse_json(files_.read(name)))
        if (auto post = read_post(one); !post.text.empty())
          posts.push_back(std::move(post));
      std::ranges::stable_sort(posts, {}, &old_post::ts);
      for (auto& post : posts)
        take(std::move(post));
      ++done;
    }
  }

private:
  json read_list(const std::string& name) const {
    if (std::ranges::find(files_.names, name) == files_.names.end())
      return json::array();
    auto list = parse_json(files_.read(name));
    if (!list.is_array())
      throw std::runtime_error{name + " in the export has no list"};
    return list;
  }

  void add_people(id_source ids) {
    if (std::ranges::find(files_.names, "users.json") == files_.names.end())
      throw std::runtime_error{
        "this is not an export of Slack: it has no users.json"};
    for (const auto& one : read_list("users.json")) {
      const auto id = text_in(one, "id");
      if (!valid_user_id(id))
        continue;
      const auto& profile = part_of(one, "profile");
      const auto user = choose_user_id(ids, text_in(one, "name"),
                                       text_in(profile, "email"), id);
      auto name = text_in(profile, "real_name");
      if (name.empty())
        name = text_in(one, "real_name");
      if (users_.emplace(id, user).second)
        people.push_back({user, std::move(name), flag_in(one, "deleted")});
    }
  }

  void add_rooms(const std::string& file) {
    const bool direct = file == "dms.json";
    for (const auto& one : read_list(file)) {
      const auto id = text_in(one, "id");
      const auto name = text_in(one, "name");
      old_room room{.conv = "a:" + cid_prefix + id,
                    .title = name,
                    .open = file == "channels.json"};
      for (const auto& member : list_in(one, "members"))
        if (const auto user = users_.find(text_of(member));
            user != users_.end())
          room.members.push_back(user->second);
      if (direct && room.members.size() != list_in(one, "members").size()) {
        ++left_out["direct conversations with people of other workspaces"];
        continue;
      }
      if (direct && !room.members.empty())
        room.conv = direct_conv_id(user_id{room.members.front()},
                                   user_id{room.members.back()})
                      .value();
      if (id.empty() || !valid_conv_id(room.conv)) {
        ++left_out["conversations without a valid id"];
        continue;
      }
      rooms.push_back(std::move(room));
      folders_.push_back(direct ? id : name);
    }
  }

  /// Finds files such as `general/2017-12-01.json`.
  void find_days() {
    const std::set<std::string> known{folders_.begin(), folders_.end()};
    for (const auto& name : files_.names) {
      const auto slash = name.find('/');
      if (slash == std::string::npos || !name.ends_with(".json")
          || !known.contains(name.substr(0, slash)))
        continue;
      days_[name.substr(0, slash)].push_back(name);
      ++total;
    }
    for (auto& [folder, names] : days_)
      std::sort(names.begin(), names.end());
  }

  /// The message, with an empty text if there is nothing to take.
  old_post read_post(const json& from) {
    if (!is_written(text_in(from, "subtype"))) {
      ++left_out["notices, such as who joined"];
      return {};
    }
    const auto ts = text_in(from, "ts");
    old_post post{.from = author_of(from),
                  .ts = read_slack_time(ts),
                  .cid = cid_prefix + ts};
    if (post.ts == 0 || post.from.empty()) {
      ++left_out["messages without a time or an author"];
      return {};
    }
    post.text = text_of_post(from, post.mentions);
    if (post.text.empty())
      ++left_out["messages without a text"];
    for (const auto& reaction : list_in(from, "reactions"))
      left_out["reactions"] += list_in(reaction, "users").size();
    const auto thread = text_in(from, "thread_ts");
    if (thread == ts) {
      threads_[ts] = first_words(post.text);
    } else if (!thread.empty()) {
      post.parent_cid = cid_prefix + thread;
      const auto parent = threads_.find(thread);
      post.parent_text = parent == threads_.end() ? "..." : parent->second;
    }
    return post;
  }

  /// A bot has no user, so its messages keep the bot's id.
  std::string author_of(const json& from) const {
    const auto id = text_in(from, "user");
    if (const auto known = users_.find(id); known != users_.end())
      return known->second;
    const auto bot = text_in(from, "bot_id");
    return valid_user_id(id) ? id : valid_user_id(bot) ? bot : std::string{};
  }

  std::string text_of_post(const json& from, std::vector<std::string>& named) {
    auto text = plain_text(text_in(from, "text"), named);
    if (text.empty()) // many programs write only into attachments
      for (const auto& one : list_in(from, "attachments"))
        text += plain_text(text_in(one, "fallback"), named);
    for (const auto& file : list_in(from, "files")) {
      ++left_out["files (messages have their names)"];
      text += (text.empty() ? "[" : "\n[") + text_in(file, "name") + ']';
    }
    return text;
  }

  /// Slack writes `<@U1>`, `<https://caucus.example|our page>` and `&lt;`.
  std::string plain_text(std::string_view text,
                         std::vector<std::string>& named) const {
    std::string result;
    while (!text.empty()) {
      const auto begin = text.find('<');
      const auto end = text.find('>', begin);
      if (begin == std::string_view::npos || end == std::string_view::npos)
        break;
      result += text.substr(0, begin);
      result += link_text(text.substr(begin + 1, end - begin - 1), named);
      text.remove_prefix(end + 1);
    }
    result += text;
    replace_all(result, "&lt;", '<');
    replace_all(result, "&gt;", '>');
    replace_all(result, "&amp;", '&');
    return result;
  }

  std::string link_text(std::string_view link,
                        std::vector<std::string>& named) const {
    const auto bar = link.find('|');
    const std::string target{link.substr(0, bar)};
    const std::string label{bar == std::string_view::npos
                              ? std::string_view{}
                              : link.substr(bar + 1)};
    if (target.starts_with('@')) {
      const auto user = users_.find(target.substr(1));
      if (user == users_.end())
        return '@' + (label.empty() ? target.substr(1) : label);
      named.push_back(user->second);
      return '@' + user->second;
    }
    if (target.starts_with('#')) // a channel
      return '#' + (label.empty() ? target.substr(1) : label);
    if (target.starts_with('!')) // `!here`, or a group of people
      return label.empty() ? '@' + target.substr(1) : label;
    if (label.empty() || target.ends_with(label))
      return label.empty() ? target : label;
    return label + " (" + target + ')';
  }

  file_source files_;
  std::unordered_map<std::string, std::string> users_; // by Slack's id
  std::vector<std::string> folders_;                   // of each room
  std::unordered_map<std::string, std::vector<std::string>> days_; // by folder
  /// The first words of the threads of the room that is read, by `thread_ts`.
  std::unordered_map<std::string, std::string> threads_;
};

} // namespace

std::unique_ptr<chat_export> open_slack(file_source files, id_source ids) {
  return std::make_unique<slack_export>(std::move(files), ids);
}

} // namespace caucus::cli
