// Reads a bulk export of Mattermost: a file with a JSON object on each line.
#include "cli/import/chat_export.hpp"
#include "cli/import/json_parts.hpp"
#include "model/ids.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <istream>
#include <stdexcept>
#include <unordered_map>

namespace caucus::cli {

namespace {

using nlohmann::json;

/// The export has no ids of messages. An author rarely writes the same text
/// twice within a millisecond.
std::string cid_of(std::int64_t ts, const std::string& text) {
  return "mm-" + std::to_string(ts) + '-' + std::to_string(stable_hash(text));
}

/// Older exports list names, newer ones objects.
std::vector<std::string> names_in(const json& members) {
  std::vector<std::string> names;
  for (const auto& one : members)
    names.push_back(one.is_string() ? text_of(one) : text_in(one, "username"));
  std::ranges::sort(names);
  return names;
}

const json& members_in(const json& channel) {
  const auto& names = list_in(channel, "members");
  return names.empty() ? list_in(channel, "participants") : names;
}

/// Reads the file twice: first its structure, and then the messages of each
/// conversation, because the export does not sort them by time.
class mattermost_export : public chat_export {
public:
  mattermost_export(std::istream& file, id_source ids) : file_(file) {
    unit = "threads";
    std::streamoff at = 0;
    for (std::string text; std::getline(file_, text);) {
      const auto line = parse_json(text);
      if (at == 0 && text_in(line, "type") != "version")
        throw std::runtime_error{"this is not a bulk export of Mattermost: its "
                                 "first line has no version"};
      add_line(line, at, ids);
      at += static_cast<std::streamoff>(text.size()) + 1;
    }
    if (at == 0)
      throw std::runtime_error{"this file is empty"};
  }

  void read(std::size_t room, const sink& take) override {
    std::vector<old_post> all;
    const auto add = [&all](old_post post) {
      if (!post.text.empty())
        all.push_back(std::move(post));
    };
    for (const auto at : posts_.at(room)) {
      file_.clear(); // the end was reached before
      file_.seekg(at);
      std::string text;
      std::getline(file_, text);
      const auto line = parse_json(text);
      const auto& from = part_of(line, text_in(line, "type").c_str());
      const auto thread = read_post(from);
      add(thread);
      for (const auto& one : list_in(from, "replies")) {
        auto reply = read_post(one);
        reply.parent_cid = thread.cid;
        reply.parent_text = first_words(thread.text);
        add(std::move(reply));
      }
      ++done;
    }
    std::ranges::stable_sort(all, {}, &old_post::ts);
    for (auto& post : all)
      take(std::move(post));
  }

private:
  void add_line(const json& line, std::streamoff at, id_source ids) {
    const auto type = text_in(line, "type");
    const auto& value = part_of(line, type.c_str());
    if (type == "user" || type == "bot") {
      add_person(value, ids);
    } else if (type == "channel") {
      const auto name = text_in(value, "name");
      const auto place = find_channel(text_in(value, "team"), name);
      const auto title = text_in(value, "display_name");
      rooms[place].title = title.empty() ? name : title;
      rooms[place].open = text_in(value, "type") == "O";
    } else if (type == "post") {
      add_post(find_channel(text_in(value, "team"), text_in(value, "channel")),
               at);
    } else if (type == "direct_channel") {
      find_direct(members_in(value));
    } else if (type == "direct_post") {
      add_post(find_direct(list_in(value, "channel_members")), at);
    } else if (type != "version" && type != "team") {
      ++left_out[type.empty() ? "lines that cannot be read"
                              : "lines of the type " + cut_text(type, 32)];
    }
  }

  void add_person(const json& from, id_source ids) {
    const auto name = text_in(from, "username");
    if (!valid_user_id(name)) {
      ++left_out["users without a valid name"];
      return;
    }
    const auto user = choose_user_id(ids, name, text_in(from, "email"), name);
    if (!users_.emplace(name, user).second)
      return;
    auto full = text_in(from, "first_name") + ' ' + text_in(from, "last_name");
    if (full == " ")
      full = text_in(from, "display_name");
    const auto& deleted = part_of(from, "delete_at");
    people.push_back(
      {user, std::move(full), deleted.is_number() && deleted != 0});
    for (const auto& team : list_in(from, "teams"))
      for (const auto& channel : list_in(team, "channels"))
        rooms[find_channel(text_in(team, "name"), text_in(channel, "name"))]
          .members.push_back(user);
  }

  void add_post(std::size_t room, std::streamoff at) {
    posts_[room].push_back(at);
    ++total;
  }

  /// The conversation's place in `rooms`. Adds it if it is new.
  std::size_t find_room(const std::string& conv) {
    const auto [place, is_new] = places_.emplace(conv, rooms.size());
    if (is_new) {
      rooms.push_back({.conv = conv});
      posts_.emplace_back();
    }
    return place->second;
  }

  std::size_t find_channel(const std::string& team, const std::string& name) {
    return find_room("a:mm-" + team + ':' + name);
  }

  /// Two people have a direct conversation. More have a group, whose id derives
  /// from their names.
  std::size_t find_direct(const json& members) {
    const auto names = names_in(members);
    if (names.empty() || names.size() > 2) {
      std::string all;
      for (const auto& name : names)
        all += name + ' ';
      const auto place
        = find_room("a:mm-group-" + std::to_string(stable_hash(all)));
      if (rooms[place].members.empty())
        for (const auto& name : names)
          rooms[place].members.push_back(user_of(name));
      return place;
    }
    const user_id first{user_of(names.front())};
    const user_id second{user_of(names.back())};
    const auto place = find_room(direct_conv_id(first, second).value());
    rooms[place].members = {first.value(), second.value()};
    return place;
  }

  std::string user_of(const std::string& name) const {
    const auto user = users_.find(name);
    return user == users_.end() ? name : user->second;
  }

  /// A message, with an empty text if there is nothing to take.
  old_post read_post(const json& from) {
    if (text_in(from, "type").starts_with("system_")) {
      ++left_out["notices, such as who joined"];
      return {};
    }
    const auto& ts = part_of(from, "create_at");
    old_post post{.from = user_of(text_in(from, "user")),
                  .ts = ts.is_number_integer() ? ts.get<std::int64_t>() : 0,
                  .text = text_in(from, "message")};
    if (post.ts <= 0 || !valid_user_id(post.from)) {
      ++left_out["messages without a time or an author"];
      return {};
    }
    post.cid = cid_of(post.ts, post.text);
    post.mentions = find_mentions(post.text);
    for (const auto& file : list_in(from, "attachments")) {
      ++left_out["files (messages have their names)"];
      const auto path = text_in(file, "path");
      post.text += (post.text.empty() ? "[" : "\n[")
                   + path.substr(path.rfind('/') + 1) + ']';
    }
    if (post.text.empty())
      ++left_out["messages without a text"];
    left_out["reactions"] += list_in(from, "reactions").size();
    return post;
  }

  std::vector<std::string> find_mentions(const std::string& text) const {
    constexpr auto name_chars = "abcdefghijklmnopqrstuvwxyz0123456789._-";
    std::vector<std::string> found;
    for (auto at = text.find('@'); at != std::string::npos;
         at = text.find('@', at + 1)) {
      auto name = text.substr(at + 1, text.find_first_not_of(name_chars, at + 1)
                                        - at - 1);
      while (name.ends_with('.')) // the end of a sentence
        name.pop_back();
      if (const auto user = users_.find(name); user != users_.end())
        found.push_back(user->second);
    }
    return found;
  }

  std::istream& file_;
  std::unordered_map<std::string, std::string> users_;  // by Mattermost's name
  std::unordered_map<std::string, std::size_t> places_; // of `rooms`, by id
  std::vector<std::vector<std::streamoff>> posts_;      // lines of each room
};

} // namespace

std::unique_ptr<chat_export> open_mattermost(std::istream& file,
                                             id_source ids) {
  return std::make_unique<mattermost_export>(file, ids);
}

} // namespace caucus::cli
