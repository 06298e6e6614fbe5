// Finds the changes of roles and settings in a group's history.
#include "apps/caucus/import/group_changes.hpp"

#include "apps/caucus/back_end/node_calls.hpp"

namespace caucus::cli {

group_changes::group_changes(const node_api& node, const std::string& conv) {
  read_all_entries(node, conv, 0, [this](json_view entry) {
    const auto event = entry["ev"].text();
    if (event == "conv.updated" && entry["role"].is_null())
      has_settings_ = true;
    else if (event == "conv.updated" || event == "conv.member_removed")
      for (const auto user : entry["members"])
        users_.insert(user.text());
  });
  const auto info = call_node(node, make_op("conv.info").set("conv", conv));
  has_expired_ = info.ok()["first_seq"].number().value_or(1)
                 > info.ok()["start"].number().value_or(0) + 1;
}

roles_by_user find_roles_to_set(const node_api& node, const std::string& conv,
                                roles_by_user wanted, bool is_new,
                                import_summary& summary) {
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
  if (is_new || wanted.empty())
    return wanted;
  const group_changes changes{node, conv};
  roles_by_user to_set;
  for (const auto& [user, role] : wanted)
    if (changes.may_include_role_of(user))
      summary.kept.add(conv + ": " + user + " stays " + role_of(user)
                       + " instead of " + role);
    else
      to_set[user] = role;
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
