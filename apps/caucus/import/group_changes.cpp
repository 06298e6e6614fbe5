// Finds the changes of roles and settings in a group's history.
#include "apps/caucus/import/group_changes.hpp"

#include "apps/caucus/back_end/node_calls.hpp"

namespace caucus::cli {

bool has_expired_entries(json_view info) {
  return info["first_seq"].number().value_or(1)
         > info["start"].number().value_or(0) + 1;
}

group_changes::group_changes(const node_api& node, const std::string& conv,
                             const std::string& importer) {
  read_all_entries(node, conv, 0, [&](json_view entry) {
    const auto event = entry["ev"].text();
    const bool is_imported
      = !importer.empty() && entry["from"].text() == importer;
    if (event == "conv.updated" && entry["role"].is_null())
      note_settings(entry, is_imported);
    half_banned_.clear();
    for (const auto user : entry["members"]) {
      if (event == "conv.updated")
        roles_.insert(user.text());
      else if (event == "conv.member_removed")
        departed_.insert(user.text());
      else if (event == "conv.member_muted")
        timeouts_.insert(user.text());
      if (is_imported && entry["until"].number().value_or(0) != 0)
        half_banned_ = user.text();
    }
  });
  const auto info = call_node(node, make_op("conv.info").set("conv", conv));
  has_expired_ = has_expired_entries(info.ok());
}

/// Each entry lists all settings, so compare it with the previous one.
void group_changes::note_settings(json_view entry, bool is_imported) {
  has_settings_ = true;
  if (!entry["avatar"].is_null())
    settings_.insert("avatar");
  for (const std::string name : restored_settings) {
    const auto value = entry[name].is_null() ? "" : entry[name].raw();
    if (values_[name] == value)
      continue;
    if (name == "history")
      is_hiding_history_ = is_imported && !settings_.contains(name);
    settings_.insert(name);
    values_[name] = value;
  }
}

roles_by_user find_roles_to_set(
  const node_api& node, const std::string& conv, roles_by_user wanted,
  const std::function<group_changes()>& read_changes, import_summary& summary) {
  roles_by_user current;
  read_all_rows(node, make_op("conv.members").set("conv", conv), "members",
                [&](json_view member) {
                  current[member["user"].text()] = member["role"].text();
                });
  const auto role_of = [&](const std::string& user) {
    return current.contains(user) ? current.at(user) : "member";
  };
  std::erase_if(wanted, [&](const auto& pair) {
    return pair.second == role_of(pair.first);
  });
  if (wanted.empty())
    return wanted;
  const auto changes = read_changes();
  roles_by_user to_set;
  for (const auto& [user, role] : wanted) {
    const bool is_demotion = role == "member" || role_of(user) == "owner";
    auto& skipped = is_demotion ? summary.conflicts : summary.kept;
    if (changes.allows_role(user))
      to_set[user] = role;
    else
      skipped.add(conv + ": " + user + " stays " + role_of(user)
                  + " instead of " + role);
  }
  return to_set;
}

std::vector<std::string> users_with(std::string_view role,
                                    const roles_by_user& roles) {
  std::vector<std::string> users;
  for (const auto& [user, own_role] : roles)
    if (own_role == role)
      users.push_back(user);
  return users;
}

} // namespace caucus::cli
