// Reads a chat in Redis that may still be in use: a sorted set of JSON texts
// for each room. `caucus-redis` keeps it, and so do many other programs.
#include "auth/password.hpp"
#include "cli/import/chat_export.hpp"
#include "cli/import/json_parts.hpp"
#include "model/ids.hpp"
#include "net/field_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>
#include <stdexcept>

namespace caucus::cli {

namespace {

constexpr std::string_view room_prefix = "chat:room:";
constexpr std::string_view account_prefix = "user:";
constexpr std::string_view our_hash = "$argon2id$";
constexpr std::size_t members_in_page = 1000;

/// Derives an id from a name that is not a valid id. A `~` marks such ids. Use
/// it also for names with a `~`, so that nobody can take another user's id.
std::string derive_id(const std::string& name) {
  constexpr std::size_t readable_bytes = 40;
  auto id = name.substr(0, readable_bytes);
  std::ranges::replace_if(
    id,
    [](char c) {
      return !valid_user_id({&c, 1});
    },
    '_');
  return id + '~' + std::to_string(stable_hash(name));
}

std::string user_named(const std::string& name) {
  return valid_user_id(name) && name.find('~') == std::string::npos
           ? name
           : derive_id(name);
}

/// Conversations of `caucus-redis` keep the ids that its clients know.
std::string conv_named(const std::string& room) {
  const auto people = people_in(conv_id{room});
  if (!people.empty()
      && direct_conv_id(people.front(), people.back()).value() == room
      && std::ranges::all_of(people, [](const user_id& user) {
           return user_named(user.value()) == user.value();
         }))
    return room;
  const auto conv = "a:" + room;
  return valid_conv_id(conv) && room.find('~') == std::string::npos
           ? conv
           : "a:" + derive_id(room);
}

/// Scores are Unix times in seconds, or in milli-, micro- or nanoseconds.
/// Returns ms, or 0 if the score cannot be a time.
std::int64_t read_score(const std::string& text) {
  constexpr double seconds_max = 1e11; // in ms, this was 1973
  double score = 0;
  std::from_chars(text.data(), text.data() + text.size(), score);
  for (int i = 0; i < 3 && score >= seconds_max; ++i)
    score /= 1000;
  const auto ms = score * 1000;
  return ms >= 1 && ms <= static_cast<double>(limits::import_time_max)
           ? std::llround(ms)
           : 0;
}

/// Many programs use numbers as user ids.
std::string name_in(const nlohmann::json& from, const std::string& field) {
  const auto& found = part_of(from, field.c_str());
  return found.is_number_integer() ? found.dump() : text_of(found);
}

class redis_export : public chat_export {
public:
  redis_export(redis_runner run, redis_layout layout)
    : run_(std::move(run)), layout_(std::move(layout)) {
    unit = "messages";
    is_live = true;
    auto keys = scan({"SCAN", "0", "MATCH", layout_.match, "TYPE", "zset"}, 1);
    std::erase_if(keys, [](const auto& key) { // not messages
      return key.ends_with(":members") || key.ends_with(":read");
    });
    // Redis keeps no empty set: a room without messages has only its details.
    constexpr std::string_view info = ":info";
    for (const auto& key :
         scan({"SCAN", "0", "MATCH", layout_.match, "TYPE", "hash"}, 1))
      if (key.ends_with(info))
        keys.insert(key.substr(0, key.size() - info.size()));
    for (const auto& key : keys)
      add_room(key);
    if (rooms.empty())
      throw std::runtime_error{"Redis has no sorted set with a key like "
                               + layout_.match};
    // People who are in no room yet
    for (const auto& key :
         scan({"SCAN", "0", "MATCH", "user:*", "TYPE", "hash"}, 1))
      if (run_({"HGET", key, "password"}).text.starts_with(our_hash))
        add_person(key.substr(account_prefix.size()));
  }

  void read(std::size_t room, const sink& take) override {
    const auto& [key, is_ours] = sources_.at(room);
    read_members(key, [&](const std::string& member, const std::string& score) {
      ++done;
      if (auto post = read_post(member, score, is_ours); !post.from.empty())
        take(std::move(post));
    });
  }

private:
  struct source {
    std::string key;
    bool is_ours; // written by `caucus-redis`
  };
  using member_sink
    = std::function<void(const std::string& member, const std::string& score)>;

  /// Runs SCAN or SSCAN to its end. `command[cursor]` is the cursor argument.
  std::set<std::string> scan(std::vector<std::string> command,
                             std::size_t cursor) const {
    command.insert(command.end(), {"COUNT", "1000"});
    std::set<std::string> found;
    do {
      auto page = run_(command);
      if (page.list.size() != 2) // the key has another type
        break;
      for (auto& each : page.list[1].list)
        found.insert(std::move(each.text));
      command[cursor] = page.list[0].text;
    } while (command[cursor] != "0");
    return found;
  }

  void add_room(const std::string& key) {
    const auto name
      = key.starts_with(room_prefix) ? key.substr(room_prefix.size()) : key;
    const auto kind = run_({"HGET", key + ":info", "kind"}).text;
    const bool is_ours = !kind.empty();
    old_room room{.conv = conv_named(name),
                  .title = is_ours ? run_({"HGET", key + ":info", "title"}).text
                                   : name};
    auto members = scan({"SSCAN", key + ":members", "0"}, 2);
    for (const auto& user : people_in(conv_id{room.conv}))
      members.insert(user.value());
    if (!is_ours) // the set may have only those who are online
      read_members(key, [&](const std::string& member, const std::string&) {
        members.insert(name_in(parse_json(member), layout_.user_field));
      });
    members.erase("");
    for (const auto& member : members)
      room.members.push_back(add_person(member));
    if (const auto owner = run_({"HGET", key + ":info", "owner"}).text;
        kind == "group" && members.contains(owner))
      room.owner = user_named(owner);
    rooms.push_back(std::move(room));
    sources_.push_back({key, is_ours});
    std::uint64_t count = 0;
    const auto size = run_({"ZCARD", key}).text;
    std::from_chars(size.data(), size.data() + size.size(), count);
    total += count;
  }

  /// Returns the person's id in Caucus.
  std::string add_person(const std::string& name) {
    auto user = user_named(name);
    if (!known_.insert(name).second)
      return user;
    const auto key = std::string{account_prefix} + name;
    old_person person{.user = user, .name = run_({"HGET", key, "name"}).text};
    if (user != name) {
      ++left_out["names as user ids (these users have another id, with a ~)"];
      if (person.name.empty())
        person.name = name;
    }
    if (auto hash = run_({"HGET", key, "password"}).text;
        auth::is_password_hash(hash)) // else the node would refuse the user
      person.password_hash = std::move(hash);
    else if (!hash.empty())
      ++left_out["passwords whose hash Caucus does not accept"];
    people.push_back(std::move(person));
    return user;
  }

  /// Reads a sorted set by score, a page at a time.
  /// A page begins at a score, because ranks change while people write or the
  /// old system deletes.
  void read_members(const std::string& key, const member_sink& take) const {
    std::string from = "-inf";
    std::size_t seen = 0; // members with the score `from`
    for (std::size_t count = members_in_page; count == members_in_page;) {
      const auto page
        = run_({"ZRANGEBYSCORE", key, from, "+inf", "WITHSCORES", "LIMIT",
                std::to_string(seen), std::to_string(members_in_page)})
            .list;
      count = page.size() / 2;
      for (std::size_t i = 0; i < count; ++i) {
        const auto& score = page[2 * i + 1].text;
        seen = score == from ? seen + 1 : 1;
        from = score;
        take(page[2 * i].text, score);
      }
    }
  }

  /// A message, with no author if it cannot be taken.
  old_post read_post(const std::string& member, const std::string& score,
                     bool is_ours) {
    const auto json = parse_json(member);
    const auto user = name_in(json, layout_.user_field);
    old_post post{.ts = read_score(score),
                  .text = text_in(json, layout_.text_field.c_str())};
    if (is_ours && part_of(json, "body").is_object()) // as it was written
      post.body
        = net::field_reader::of_body(member).object("body", member.size());
    if (!json.is_object())
      ++left_out["messages that are not JSON objects"];
    else if (user.empty())
      ++left_out["messages without the field " + layout_.user_field];
    else if (post.text.empty() && post.body.empty())
      ++left_out["messages without the field " + layout_.text_field];
    else if (post.ts == 0)
      ++left_out["messages whose score is not a time"];
    else
      post.from = user_named(user);
    // In other programs' messages, `cid` may mean anything.
    post.cid = is_ours ? text_in(json, "cid") : std::string{};
    if (post.cid.empty() || post.cid.size() > limits::cid_bytes_max)
      post.cid = "redis-" + std::to_string(post.ts) + '-'
                 + std::to_string(stable_hash(member));
    return post;
  }

  redis_runner run_;
  redis_layout layout_;
  std::vector<source> sources_; // one for each of `rooms`
  std::set<std::string> known_; // names of `people`
};

} // namespace

std::unique_ptr<chat_export> open_redis(redis_runner run, redis_layout layout) {
  return std::make_unique<redis_export>(std::move(run), std::move(layout));
}

} // namespace caucus::cli
