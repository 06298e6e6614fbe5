// Chooses the id, the title, the members and the owners of a conversation.
#include "apps/caucus/import/room_plan.hpp"

#include "model/ids.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cli {

namespace {

using source_user_list = std::vector<const source_user*>;

/// Looks up users by their source IDs. The result is sorted by Caucus ID.
source_user_list find_source_users(const std::set<std::string>& keys,
                                   const user_mapping& users) {
  source_user_list found;
  for (const auto& key : keys)
    if (const auto* user = users.find(key))
      found.push_back(user);
  std::ranges::sort(found, {}, &source_user::user);
  return found;
}

source_user_list only_active(source_user_list users) {
  std::erase_if(users, [](const source_user* user) {
    return user->state != source_user_state::active;
  });
  return users;
}

/// Derives a group's ID from its name. A name with a `~` is never used
/// verbatim, because it could collide with an ID generated for another room.
std::string choose_group_id(const std::string& name) {
  const auto conv = "a:" + name;
  return valid_conv_id(conv) && name.find('~') == std::string::npos
           ? conv
           : "a:" + derive_id(name, name);
}

std::string choose_title(const old_room& room, const source_user_list& listed,
                         bool names_team) {
  auto title = room.is_titled_by_members ? "" : room.title;
  if (room.is_titled_by_members)
    for (const auto* user : listed)
      title += (title.empty() ? "" : ", ") + user->user;
  if (names_team && !room.team.empty())
    title += " (" + room.team + ')';
  return make_label(title, limits::title_bytes_max);
}

/// Returns the authors and owners who are missing from an unreliable member
/// list. Each may be a member, or may have been removed.
source_user_list find_unlisted_authors(const old_room& room,
                                       const user_mapping& users) {
  const bool is_public = room.kind == room_kind::public_channel;
  const bool has_members
    = is_public ? !only_active(find_source_users(room.members, users)).empty()
                : !room.members.empty();
  if (has_members && !room.may_lack_members)
    return {};
  auto keys = room.authors;
  keys.insert(room.owners.begin(), room.owners.end());
  auto authors = only_active(find_source_users(keys, users));
  std::erase_if(authors, [&room](const source_user* user) {
    return user->is_guest || room.members.contains(user->key);
  });
  return authors;
}

source_user_list choose_members(const old_room& room, const chat_export& from) {
  const auto& users = from.users;
  const bool is_public = room.kind == room_kind::public_channel;
  auto members = only_active(find_source_users(room.members, users));
  if (is_public || from.adds_authors)
    for (const auto* author : find_unlisted_authors(room, users))
      members.push_back(author);
  if (members.empty() && is_public)
    for (const auto& user : users.all())
      if (user.is_admin && user.state == source_user_state::active)
        members.push_back(&user);
  return members;
}

/// Moves the owners to the front, and returns their count. A private channel
/// without an owner gets one who is not a guest, because otherwise nobody could
/// add members.
std::size_t choose_owners(const old_room& room, source_user_list& members) {
  const auto move_to_front = [&members](auto is_owner) {
    return static_cast<std::size_t>(
      std::stable_partition(members.begin(), members.end(), is_owner)
      - members.begin());
  };
  auto count = move_to_front([&room](const source_user* user) {
    return room.owners.contains(user->key);
  });
  const bool is_private = room.kind == room_kind::private_channel;
  if (count == 0 && (is_private || room.kind == room_kind::public_channel))
    count
      = move_to_front([](const source_user* user) { return user->is_admin; });
  const auto may_own = [](const source_user* user) { return !user->is_guest; };
  if (count == 0 && is_private && move_to_front(may_own) > 0)
    count = 1;
  return std::min(count, limits::member_change_max);
}

} // namespace

room_plan plan_room(const old_room& room, const chat_export& from,
                    bool names_team) {
  const auto listed = find_source_users(room.members, from.users);
  if (room.kind == room_kind::direct && !listed.empty() && listed.size() <= 2)
    return {.conv = direct_conv_id(user_id{listed.front()->user},
                                   user_id{listed.back()->user})
                      .value(),
            .is_direct = true};
  room_plan plan{.conv = choose_group_id(room.name),
                 .title = choose_title(room, listed, names_team),
                 .topic = room.topic,
                 .is_open = room.kind == room_kind::public_channel,
                 .is_group_dm
                 = room.is_titled_by_members
                   && only_active(listed).size() <= limits::group_dm_members_max
                   && room.owners.empty() && !from.adds_authors,
                 .is_archived = room.is_archived};
  plan.members_left_out["memberships of deactivated and external users"]
    = listed.size() - only_active(listed).size();
  auto members = choose_members(room, from);
  plan.has_unlisted_authors = !find_unlisted_authors(room, from.users).empty();
  const auto owners = choose_owners(room, members);
  if (members.size() > limits::members_max.after) {
    plan.members_left_out["members of " + plan.conv + ", which is full"]
      = members.size() - limits::members_max.after;
    members.resize(limits::members_max.after);
  }
  for (const auto* user : members)
    plan.members.push_back(user->user);
  plan.owners.assign(plan.members.begin(),
                     plan.members.begin()
                       + static_cast<std::ptrdiff_t>(owners));
  return plan;
}

} // namespace caucus::cli
