// Creates the accounts of a Caucus export, with their profiles and contacts.
#include "apps/caucus/export/caucus_import_users.hpp"

#include <algorithm>
#include <array>

namespace caucus::cli {

namespace {

/// Accounts have no history, so a later change would look like a missing step
/// of an interrupted import. An account that needs several steps therefore has
/// this field in its `data` until the last one. A repeated import changes no
/// other account.
constexpr std::string_view pending_field = "import_pending";

class caucus_user_import {
public:
  explicit caucus_user_import(caucus_import_context& context)
    : context_(context) {}

  std::set<std::string> create_all() {
    check_accounts();
    for_each_pending([this](json_view row, pending_account& account) {
      if (context_.new_users.contains(row["user"].text()) && !create(row))
        return;
      if (needs_steps(row))
        fill_profile(row, account);
    });
    // Contacts and blocks need the other accounts.
    for_each_pending([this](json_view row, pending_account& account) {
      if (needs_steps(row) || !context_.new_users.contains(row["user"].text()))
        finish(row, account);
    });
    return removable_;
  }

private:
  struct pending_account {
    node_response before{"{}"}; // `user.info`, if an earlier run created it
    bool lacks_avatar = false;  // this run has failed to set it

    /// Whether an earlier run has done everything but the avatar.
    [[nodiscard]] bool needs_only_avatar() const {
      return before.ok()["data"][pending_field].text() == "avatar";
    }
  };

  static std::string origin_of(json_view row) {
    return row["origin"].is_null() ? make_origin("caucus", row["user"].text())
                                   : row["origin"].text();
  }

  static bool is_disabled(json_view row) {
    return row["disabled"].is_true() || row["removed"].is_true();
  }

  /// Whether the import has to act as the user.
  static bool has_profile(json_view row) {
    return std::ranges::any_of(
      std::array{"about", "avatar", "contacts", "blocks"},
      [row](const char* name) { return !row[name].is_null(); });
  }

  static bool needs_steps(json_view row) {
    return has_profile(row) || !row["right_overrides"].is_null();
  }

  static json_object put_of(json_view row) {
    return make_op("user.put").copy(row, {"user"});
  }

  static json_object with_pending(json_object put, std::string_view steps) {
    return put.set("data",
                   raw_json{json_object{}.set(pending_field, steps).text()});
  }

  /// Throws std::runtime_error if an ID may belong to someone else.
  void check_accounts() {
    line_list foreign;
    context_.read_lines("users.jsonl", [&](json_view row) {
      const auto user = row["user"].text();
      ++context_.summary.users.found;
      context_.summary.unmatched_users.erase(user);
      if (row["removed"].is_true())
        context_.removed_in_export.insert(user);
      try {
        if (check_account(row) || context_.rules.existing_users.contains(user))
          context_.accounts.insert(user);
        else
          foreign.add(user);
      } catch (const node_rejection& reason) {
        lose_user(user, reason);
      }
    });
    if (foreign.count > 0)
      throw std::runtime_error{
        write_lines("nothing was imported, because these accounts already "
                    "exist and were not created by this import:",
                    foreign)
        + "If an account belongs to the same user, add --existing-user NAME."};
    context_.accept_deleted(deleted_, is_repeated_, "");
  }

  /// Returns false if the exported user's ID is already taken on this server by
  /// an account that may belong to someone else.
  bool check_account(json_view row) {
    const auto user = row["user"].text();
    const bool is_removed = row["removed"].is_true();
    const auto response
      = call_node(context_.node, make_op("user.info").copy(row, {"user"}),
                  "user_not_found");
    const auto account = response.ok();
    auto& counts = context_.summary.users;
    if (account.is_null() && context_.new_users.insert(user).second) {
      ++counts.added;
      pending_[user] = {};
      if (is_removed)
        removable_.insert(user);
      return true;
    }
    ++counts.known;
    if (account.is_null()) // the export lists the user twice
      return true;
    if (context_.note_deletion(user, account)) {
      if (!is_removed)
        deleted_.push_back(user);
      return true;
    }
    if (account["origin"].text() != origin_of(row))
      return account["role"].text() == "service"
             && row["role"].text() == "service";
    note_imported(row, response);
    return true;
  }

  /// `response` describes an account that an earlier import has created.
  void note_imported(json_view row, const node_response& response) {
    const auto user = row["user"].text();
    const auto account = response.ok();
    is_repeated_ = true;
    if (account["role"].text() == "admin" && row["role"].text() != "admin")
      context_.summary.conflicts.add(user + " stays a server admin");
    if (!account["data"][pending_field].is_null()) {
      pending_[user] = {response};
      context_.summary.resumed_users.add(user);
    } else if (!row["removed"].is_true()) {
      report_differences(row, account);
    } else if (account["disabled"].is_true() && !account["claimed"].is_true()) {
      removable_.insert(user);
    } else {
      context_.summary.kept.add(user + " is not deleted");
    }
  }

  void report_differences(json_view row, json_view account) {
    std::string names;
    for (const std::string name : {"name", "about", "role", "email"})
      if (!row[name].is_null() && row[name].text() != account[name].text())
        names += " `" + name + '`';
    for (const std::string name : {"disabled", "restricted", "guest"})
      if (row[name].is_true() != account[name].is_true())
        names += " `" + name + '`';
    if (row["right_overrides"].raw() != account["right_overrides"].raw())
      names += " `right_overrides`";
    if (!names.empty())
      context_.summary.kept.add(row["user"].text() + ':' + names);
  }

  /// Returns false if the node rejects the account.
  bool create(json_view row) {
    const auto user = row["user"].text();
    auto put = put_of(row)
                 .set("origin", origin_of(row))
                 .copy(row, {"role", "restricted", "guest"});
    if (!row["email"].is_null())
      put.copy(row, {"email"})
        .set("email_digests", row["email_digests"].is_true());
    if (is_disabled(row) && !needs_steps(row))
      put.set("disabled", true);
    try {
      if (needs_steps(row))
        context_.call_with_details(with_pending(put, "all"), row, {"name"},
                                   user);
      else
        context_.call_with_details(put, row, {"name", "data"}, user);
      return true;
    } catch (const node_rejection& reason) {
      --context_.summary.users.added;
      lose_user(user, reason);
      return false;
    }
  }

  void lose_user(const std::string& user, const node_rejection& reason) {
    ++context_.summary.users.left_out[reasons::rejected];
    context_.summary.rejected.add("the user " + user + ": " + reason.what());
    context_.accounts.erase(user);
    removable_.erase(user);
    pending_.erase(user);
  }

  void for_each_pending(
    const std::function<void(json_view, pending_account&)>& take) {
    context_.read_lines("users.jsonl", [&](json_view row) {
      if (const auto account = pending_.find(row["user"].text());
          account != pending_.end())
        take(row, account->second);
    });
  }

  void put_rights(json_view row, std::string_view patch) {
    context_.try_call(put_of(row).set("rights", raw_json{patch}),
                      row["user"].text());
  }

  /// Changes the user's permissions until `finish`, because the import acts as
  /// that user to set the profile, contacts and blocks.
  void fill_profile(json_view row, pending_account& account) {
    const auto user = row["user"].text();
    const auto before = account.before.ok();
    const bool is_first = !account.needs_only_avatar();
    if (is_first && has_profile(row))
      put_rights(row, R"({"profile":true,"find":true})");
    auto command = make_op("profile.set").set("as", user);
    if (before["avatar"].is_null())
      account.lacks_avatar
        = !context_.set_avatar(command, row["avatar"], {.user = user});
    if (is_first && !row["about"].is_null() && before["about"].is_null())
      context_.try_call(command.copy(row, {"about"}), user);
    if (is_first && is_disabled(row))
      context_.try_call(put_of(row).set("disabled", true), user);
  }

  void finish(json_view row, const pending_account& account) {
    const auto user = row["user"].text();
    if (!account.needs_only_avatar()) {
      add_relations("contact.add", row, row["contacts"]);
      add_relations("block.add", row, row["blocks"]);
      if (has_profile(row))
        put_rights(row, R"({"profile":null,"find":null})");
      if (!row["right_overrides"].is_null())
        put_rights(row, row["right_overrides"].raw());
    }
    if (account.lacks_avatar)
      return context_.try_call(with_pending(put_of(row), "avatar"), user);
    try {
      if (!row["data"].is_null()) {
        call_node(context_.node, put_of(row).copy(row, {"data"}));
        return;
      }
    } catch (const node_rejection& reason) {
      context_.summary.rejected.add(user + ": " + reason.what());
    }
    context_.try_call(put_of(row).set("data", raw_json{"{}"}), user);
  }

  /// Imports a user's contacts or blocks. Unknown users are tolerated, because
  /// an export omits most service accounts.
  void add_relations(std::string_view op, json_view row, json_view others) {
    for (const auto other : others) {
      const auto command
        = make_op(op).set("as", row["user"].text()).set("user", other.text());
      try {
        if (call_node(context_.node, command, "user_not_found").ok().is_null())
          ++context_.summary
              .extras_left_out["contacts and blocks of unknown users"];
      } catch (const node_rejection& reason) {
        context_.summary.rejected.add(row["user"].text() + ": "
                                      + reason.what());
      }
    }
  }

  caucus_import_context& context_;
  std::map<std::string, pending_account> pending_; // new or unfinished, by ID
  std::set<std::string> removable_;  // imported only for direct conversations
  std::vector<std::string> deleted_; // on this server, but not in the export
  bool is_repeated_ = false;         // an earlier import has created an account
};

} // namespace

std::set<std::string> import_exported_users(caucus_import_context& context) {
  return caucus_user_import{context}.create_all();
}

} // namespace caucus::cli
