// Sends the records of a Caucus export to a node, which validates them. An
// invalid record or field is reported in the summary, and the import continues.
#include "apps/caucus/export/caucus_import.hpp"

#include "apps/caucus/back_end/node_calls.hpp"
#include "apps/caucus/export/exporter.hpp"
#include "apps/caucus/import/group_changes.hpp"
#include "apps/caucus/import/message_batch.hpp"
#include "apps/caucus/import/message_bodies.hpp"
#include "apps/caucus/import/stored_history.hpp"
#include "apps/caucus/load/progress.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "storage/files/digest.hpp"
#include "support/counted_noun.hpp"

#include <array>
#include <chrono>
#include <filesystem>
#include <istream>
#include <map>
#include <set>
#include <span>
#include <unordered_map>

namespace caucus::cli {

namespace {

/// State shared by all steps of the import.
struct caucus_import_context : import_context {
  caucus_import_context(const file_opener& open, const node_api& node,
                        const import_rules& rules)
    : import_context(node, rules), open(open) {}

  const file_opener& open;
  /// User IDs whose account on this server is verified to be the exported
  /// user's.
  std::set<std::string> accounts{};
  std::set<std::string> removed_in_export{};
  std::optional<std::string> own_user{}; // cache of `find_own_user`

  /// Returns the account that runs the import, or an empty string if unknown.
  /// `profile.set` without fields changes nothing, and responds with the
  /// caller.
  const std::string& find_own_user() {
    try {
      if (!own_user)
        own_user = call_node(node, make_op("profile.set")).ok()["user"].text();
    } catch (const node_rejection&) {
      own_user = ""; // the caller has no profile
    }
    return *own_user;
  }

  /// Whether `user` may be added to conversations. An ID without an imported
  /// user record could belong to an unrelated account.
  [[nodiscard]] bool may_be_member(const std::string& user) const {
    return accounts.contains(user);
  }

  /// Reads a JSON Lines file. Skips invalid lines, and lists them in `faults`.
  void read_lines(const std::string& path, const row_sink& take,
                  line_list* faults = nullptr) const {
    const auto file = open(path);
    if (!file && faults != nullptr)
      faults->add("the export has no " + path);
    std::string line;
    for (std::uint64_t number = 1; file && read_bounded_line(*file, line);
         ++number) {
      if (const auto row = json_view::parse(line); row.is(json_kind::object))
        take(row);
      else if (faults != nullptr
               && line.find_first_not_of(" \t\r") != line.npos)
        faults->add("line " + std::to_string(number) + " of " + path
                    + " is not a JSON object");
    }
  }

  /// Runs a non-essential command. A rejection is only reported in the import
  /// summary.
  void try_call(const json_object& command, const std::string& subject) {
    try {
      call_node(node, command);
    } catch (const node_rejection& reason) {
      summary.rejected.add(subject + ": " + reason.what());
    }
  }

  /// Runs `command` with the optional fields `details` from the exported record
  /// `row`, dropping any that the node rejects. Throws `node_rejection` if the
  /// bare command fails too.
  void call_with_details(const json_object& command, json_view row,
                         std::initializer_list<std::string_view> details,
                         const std::string& subject) {
    try {
      call_node(node, json_object{command}.copy(row, details));
    } catch (const node_rejection&) {
      call_node(node, command);
      for (const auto name : details)
        try_call(json_object{command}.copy(row, {name}), subject);
    }
  }

  /// Returns null if the file is missing. Throws if it does not match the hash
  /// in its name.
  [[nodiscard]] std::unique_ptr<std::istream>
  open_checked(const std::string& path) const {
    const auto stem = std::filesystem::path{path}.stem().string();
    const bool is_hash
      = stem.size() == files::sha256_digits
        && stem.find_first_not_of("0123456789abcdef") == stem.npos;
    auto file = open(path);
    if (!file)
      return nullptr;
    const auto content = files::measure_stream(*file);
    if (!content || (is_hash && content->sha256 != stem))
      throw std::runtime_error{"the file is damaged"};
    return file;
  }

  /// Uploads an exported file. The result is that of `upload`.
  expected<std::string> upload_exported(json_view file,
                                        upload_details details) {
    details.name = file["name"].is_null() ? "picture" : file["name"].text();
    details.type = file["type"].text();
    return upload(
      [this](const std::string& path) { return open_checked(path); },
      file["path"].text(), details);
  }

  /// Returns false if a repeated import should try again.
  bool set_avatar(json_object command, json_view file,
                  const upload_details& owner) {
    if (file.is_null())
      return true;
    const auto id = upload_exported(file, owner);
    try {
      if (id && !id->empty())
        call_node(node, command.set("avatar", *id));
      return id.has_value();
    } catch (const node_rejection& reason) {
      summary.rejected.add("the avatar of " + owner.conv + owner.user + ": "
                           + reason.what());
      return rules.skips_rejected_files;
    }
  }
};

// -- users --------------------------------------------------------------------

/// Accounts have no history, so a later change would look like a missing step
/// of an interrupted import. An account that needs several steps therefore has
/// this field in its `data` until the last one. A repeated import changes no
/// other account.
constexpr std::string_view pending_field = "import_pending";

class caucus_user_import {
public:
  explicit caucus_user_import(caucus_import_context& context)
    : context_(context) {}

  void create_all() {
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
  }

  /// Deletes the accounts that the export marks as deleted. Call this last: a
  /// direct conversation with a deleted account cannot be created.
  void remove_former_members() {
    for (const auto& user : removable_)
      context_.try_call(
        make_op("user.remove").set("user", user).set("messages", "keep"), user);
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

// -- conversations ------------------------------------------------------------

/// Converts `{"x": [users]}` to the reaction format of `msg.import`.
std::vector<std::string> list_reactions(json_view reactions,
                                        import_context& context) {
  std::vector<std::string> rows;
  if (!reactions.is(json_kind::object))
    return rows;
  for (json_walk walk{{json_kind::object, reactions.raw()}}; walk.next();) {
    const auto listed = json_view::parse(walk.value().raw);
    std::vector<std::string> users;
    for (const auto user : listed)
      if (context.erased_users.contains(user.text()))
        ++context.summary.extras_left_out["reactions from erased users"];
      else
        users.emplace_back(user.raw());
    if (!users.empty() || listed.count() == 0) // the node rejects the latter
      rows.push_back(
        json_object{}
          .set("reaction", raw_json{'"' + std::string{walk.key()} + '"'})
          .set_list("users", users)
          .text());
  }
  return rows;
}

bool is_valid_ban(json_view ban) {
  const auto removed = ban["removed"];
  const auto until = ban["muted_until"];
  return ban["user"].is(json_kind::string)
         && (removed.is_null() || removed.is_true() || removed.raw() == "false")
         && (until.is_null() ? removed.is_true()
                             : until.number().value_or(0) != 0);
}

class caucus_conversation_import {
public:
  caucus_conversation_import(caucus_import_context& context, json_view row)
    : context_(context), row_(row), conv_(row["conv"].text()),
      history_(context, conv_), batch_(context.node, context.summary, conv_) {}

  /// Imports the conversation, and returns whether it is new. Returns nullopt
  /// if it stays deleted. Throws `node_rejection`.
  std::optional<bool> run() {
    const auto info = history_.load();
    const bool is_new = info.ok().is_null();
    const bool is_group = !is_direct(conv_id{conv_});
    if (history_.replaces_deleted()) {
      context_.summary.deleted_rooms.add(conv_);
      return std::nullopt;
    }
    if (!is_new)
      changes_ = group_changes{context_.node, conv_, context_.find_own_user()};
    read_members();
    if (!is_new && is_group) {
      check_group_in_use();
      if (info.ok()["open"].is_true() && !row_["open"].is_true())
        keep_public();
      leave_out_departed();
    }
    if (is_new && !create())
      return std::nullopt;
    restore_bans();
    context_.read_lines(row_["messages"].text(),
                        [this](json_view message) { add(message); });
    batch_.flush();
    // Late joiners could read the messages that a later run appends.
    if (is_stopped_)
      return is_new;
    if (is_group)
      finish_group(info.ok());
    restore_settings(info.ok());
    if (opens_last())
      open_group(info.ok());
    return is_new;
  }

private:
  [[nodiscard]] json_object command(std::string_view op) const {
    return make_op(op).set("conv", conv_);
  }

  /// Whether the group must stay private until its import is complete. Until
  /// then, a banned user could join, or a new member could read hidden history.
  [[nodiscard]] bool opens_last() const {
    return !row_["bans"].is_null() || !row_["history"].is_null();
  }

  /// An invalid ban fails the import of the whole group, because skipping it
  /// would let the banned user in.
  [[nodiscard]] std::set<std::string> read_banned_users() const {
    const auto bans = row_["bans"];
    if (!bans.is_null() && !bans.is(json_kind::array))
      throw node_rejection{"`bans` is not a list"};
    std::set<std::string> users;
    for (const auto ban : bans) {
      if (!is_valid_ban(ban))
        throw node_rejection{"a ban needs a `user`, and `removed: true` or a "
                             "time in `muted_until`"};
      users.insert(ban["user"].text());
    }
    return users;
  }

  void read_members() {
    for (const auto& participant : participants_of(conv_id{conv_}))
      if (!context_.may_be_member(participant.value()))
        throw node_rejection{participant.value() + " was not imported"};
    const auto banned = read_banned_users();
    for (const auto member : row_["members"]) {
      const auto user = member["user"].text();
      if (banned.contains(user))
        continue; // banned during the export: adding would lift the ban
      if (context_.removed_in_export.contains(user))
        continue; // the deletion had not reached this group yet
      if (context_.deleted_users.contains(user))
        continue;
      const auto first = member["first_number"];
      if (!context_.may_be_member(user)
          || !(first.is_null() || first.number())) {
        context_.summary.unreadable.add("the member " + user + " of " + conv_);
        continue;
      }
      absent_[first.number().value_or(0)].push_back(user);
      members_.push_back(member);
    }
  }

  static std::span<const std::string>
  first_members(std::span<const std::string> users) {
    return users.first(std::min(users.size(), limits::member_change_max));
  }

  /// Rejects an ID that belongs to an unrelated group. Merging the two groups
  /// would expose each one's messages to the other's members.
  void check_group_in_use() {
    std::set<std::string> present;
    read_all_rows(context_.node, command("conv.members"), "members",
                  [&](json_view member) {
                    present.insert(member["user"].text());
                    note_timeout(member);
                  });
    for (auto& group : absent_)
      std::erase_if(group.second, [&](const std::string& user) {
        return present.contains(user);
      });
    for (const auto member : row_["members"])
      if (present.erase(member["user"].text()) != 0)
        hidden_below_ = std::max(hidden_below_,
                                 member["first_number"].number().value_or(0));
    if (!has_own_bans() && present.empty() && !history_.has_own_messages())
      return;
    if (!has_exported_message())
      throw node_rejection{
        "a group with this id is in use: it has members, bans "
        "or messages that the export lacks"};
    if (!present.empty() && !row_["open"].is_true())
      history_.stop("new messages of the private group " + conv_
                    + " (remove the members that the export lacks, such as "
                    + *present.begin() + ", and import again)");
  }

  void keep_public() {
    context_.summary.kept.add(conv_ + " stays public");
    history_.stop("new messages of " + conv_
                  + ", which is private in the export but public here (make it "
                    "private, and import again)");
  }

  /// Whether an earlier import has stored a message of this exported group.
  [[nodiscard]] bool has_exported_message() const {
    bool found = false;
    context_.read_lines(row_["messages"].text(), [&](json_view message) {
      const auto* stored = history_.find(key_of(message));
      found |= stored != nullptr && stored->is_imported;
    });
    return found;
  }

  /// Adding a banned user would lift the ban.
  void leave_out_departed() {
    std::set<std::string> skipped;
    for (auto& group : absent_)
      std::erase_if(group.second, [&](const std::string& user) {
        if (removed_.contains(user))
          ++context_.summary.extras_left_out["memberships of banned users"];
        else if (context_.may_add(user, conv_, changes_))
          return false;
        skipped.insert(user);
        return true;
      });
    std::erase_if(members_, [&](json_view member) {
      return skipped.contains(member["user"].text());
    });
  }

  /// Whether the group has bans that the export lacks. Adding members could
  /// lift them.
  [[nodiscard]] bool has_own_bans() {
    const auto exported = read_banned_users();
    bool found = false;
    read_all_rows(context_.node, command("conv.bans"), "bans",
                  [&](json_view ban) {
                    found |= !exported.contains(ban["user"].text());
                    note_timeout(ban);
                    if (ban["removed"].is_true())
                      removed_.insert(ban["user"].text());
                  });
    return found;
  }

  void note_timeout(json_view row) {
    if (const auto until = row["muted_until"].number())
      timeouts_[row["user"].text()] = *until;
  }

  /// Whether to set the timeout of an exported member or ban.
  bool needs_timeout(json_view row) {
    const auto user = row["user"].text();
    const auto until = row["muted_until"].number();
    if (!until || timeouts_[user] == *until)
      return false;
    if (changes_.allows_timeout(user))
      return true;
    context_.summary.kept.add(conv_ + ": the timeout of " + user);
    return false;
  }

  /// Returns false if the conversation stays deleted.
  bool create() {
    auto put = command("conv.put");
    if (is_direct(conv_id{conv_}))
      return context_.create(conv_, put);
    put.set("restore", true).copy(row_, {"public", "group_dm"});
    // Exports before 1.2 lack `by_backend`, so the id must decide too.
    put.set("team", !row_["by_backend"].is_true()
                      && (!is_named(conv_id{conv_})
                          || row_["data"]["imported"].is_true()));
    if (!opens_last())
      put.copy(row_, {"open"});
    const auto with_members
      = json_object{put}.set("members", first_members(absent_[0]));
    try {
      return context_.create(conv_, json_object{with_members}.copy(
                                      row_, {"title", "topic", "data"}));
    } catch (const node_rejection&) {
      // Find the field that the node rejects.
    }
    try {
      if (!context_.create(conv_, with_members))
        return false;
    } catch (const node_rejection&) {
      // `finish_group` reports the rejected member later.
      if (!context_.create(conv_, put))
        return false;
    }
    context_.call_with_details(put, row_, {"title", "topic", "data"}, conv_);
    return true;
  }

  /// Imports a group's remaining members, their roles, and its avatar.
  void finish_group(json_view before) {
    add_latecomers(UINT64_MAX);
    change_members(command("conv.add"), absent_[0]);
    for (const auto member : members_)
      if (needs_timeout(member))
        context_.try_call(
          command("conv.mute")
            .copy(member, {"user"})
            .set("until", raw_json{member["muted_until"].raw()}),
          conv_);
    restore_roles();
    if (row_["avatar"].is_null() || !before["avatar"].is_null())
      return;
    if (!changes_.allows_setting("avatar"))
      context_.summary.kept.add(conv_ + ": `avatar`");
    else
      context_.set_avatar(command("conv.update"), row_["avatar"],
                          {.conv = conv_});
  }

  /// Assigns the exported roles. Even `member` is set explicitly, because the
  /// node makes the first member of an empty group its owner.
  void restore_roles() {
    roles_by_user wanted;
    for (const auto member : members_)
      wanted[member["user"].text()]
        = member["role"].is_null() ? "member" : member["role"].text();
    const auto roles = find_roles_to_set(
      context_.node, conv_, wanted, [this] { return changes_; },
      context_.summary);
    for (const std::string_view role : {"owner", "admin", "member"})
      change_members(command("conv.update").set("role", role),
                     users_with(role, roles));
  }

  void restore_bans() {
    for (const auto ban : row_["bans"])
      try {
        restore_ban(ban);
      } catch (const node_rejection& reason) {
        throw node_rejection{"the ban of " + ban["user"].text() + ": "
                             + reason.what()};
      }
  }

  /// Lets anyone join the group, if the export says so. Repeats `history`, so
  /// that the group stays private if the node rejects that value.
  void open_group(json_view before) {
    if (!row_["open"].is_true() || before["open"].is_true())
      return;
    if (lacks_ban_ || changes_.may_include_settings())
      context_.summary.kept.add(conv_ + " stays private");
    else
      call_node(
        context_.node,
        command("conv.update").set("open", true).copy(row_, {"history"}));
  }

  /// `conv.remove` can ban only users that the group has a record of.
  /// `conv.mute` creates that record, even with an expiry time in the past.
  /// Ending that timeout records in the history that the ban is complete.
  void restore_ban(json_view ban) {
    const auto mute = [&](std::uint64_t until) {
      call_node(context_.node,
                command("conv.mute").copy(ban, {"user"}).set("until", until));
    };
    if (needs_timeout(ban))
      mute(ban["muted_until"].number().value_or(0));
    const auto user = ban["user"].text();
    if (!ban["removed"].is_true() || removed_.contains(user))
      return;
    if (user == context_.find_own_user()) {
      ++context_.summary.extras_left_out
          ["bans of the importer's service account, to which no ban applies"];
      return;
    }
    if (changes_.is_banning(user)) {
      context_.summary.redone.add(conv_ + ": the ban of " + user);
    } else if (!changes_.allows_ban(user)) {
      context_.summary.conflicts.add(conv_ + ": " + user + " is not banned");
      lacks_ban_ = true;
      return;
    }
    const auto removal
      = command("conv.remove").set("members", std::vector{user});
    if (call_node(context_.node, removal, "not_member").ok().is_null()) {
      mute(static_cast<std::uint64_t>(
        in_ms(std::chrono::system_clock::now().time_since_epoch())));
      call_node(context_.node, removal);
      mute(0);
    }
  }

  /// Adds the late joiners whose visible history starts at or before exported
  /// message `number`. Members who may read everything are added first, before
  /// history is hidden from new members.
  void add_latecomers(std::uint64_t number) {
    for (auto i = absent_.upper_bound(0);
         i != absent_.end() && i->first <= number; i = absent_.erase(i)) {
      if (i->second.empty())
        continue;
      has_hidden_history_ = true;
      batch_.flush();
      change_members(command("conv.add"), std::exchange(absent_[0], {}));
      call_node(context_.node, command("conv.update").set("history", "joined"));
      change_members(command("conv.add"), i->second);
    }
  }

  /// Runs after the messages, so that none expires before its replies are
  /// imported. `before` is the `conv.info` from before this run.
  void restore_settings(json_view before) {
    for (const std::string name : restored_settings) {
      auto value = row_[name];
      const bool is_history = name == "history";
      const bool differs = value.raw() != before[name].raw();
      if (differs && is_history && changes_.is_hiding_history()
          && (has_hidden_history_ || hidden_below_ > 0)) {
        // An interrupted run got as far as `add_latecomers`.
        context_.summary.redone.add(conv_ + ": `history`");
      } else if (differs
                 && (value.is_null() || !changes_.allows_setting(name))) {
        context_.summary.kept.add(conv_ + ": `" + name + '`');
        value = before[name];
      }
      if (value.raw() != before[name].raw()
          || (is_history && has_hidden_history_))
        put_setting(name, value.is_null() ? R"("shared")" : value.raw());
    }
  }

  void put_setting(std::string_view name, std::string_view json) {
    context_.try_call(
      command(name == "keep_messages_s" ? "conv.update" : "conv.put")
        .set(name == "right_overrides" ? "rights" : name, raw_json{json}),
      conv_);
  }

  void change_members(const json_object& change,
                      std::span<const std::string> users) {
    for (; !users.empty(); users = users.subspan(first_members(users).size()))
      try {
        call_node(context_.node,
                  json_object{change}.set("members", first_members(users)));
      } catch (const node_rejection&) {
        for (const auto& user : first_members(users))
          context_.try_call(
            json_object{change}.set("members", std::vector{user}),
            user + " in " + conv_);
      }
  }

  static std::uint64_t key_of(json_view message) {
    return message_key_of(message["from"].text(), message["cid"].text());
  }

  void add(json_view message) {
    const auto number = message["number"].number().value_or(0);
    if (!is_stopped_)
      add_latecomers(number);
    auto& counts = context_.summary.messages;
    if (const auto* stored = history_.reach(key_of(message))) {
      ++counts.known;
      history_.check_files(
        *stored, message["files"].count() + message["missing_files"].count(),
        message["cid"].text());
    } else if (const auto queued = queue(message, number); !queued) {
      ++counts.left_out[queued.error()];
      is_stopped_ |= queued.error() == history_.stop_reason();
    }
    keys_[number] = key_of(message);
  }

  /// The error is the reason to skip the message.
  expected<void> queue(json_view message, std::uint64_t number) {
    for (const auto* author : {"from", "hook_creator"})
      if (context_.erased_users.contains(message[author].text()))
        return unexpected{reasons::erased};
    // Without a timestamp, the message sorts last, and the node rejects it.
    if (auto admitted
        = history_.admit(message["ts"].number().value_or(UINT64_MAX));
        !admitted)
      return admitted;
    if (number < hidden_below_)
      return skip_hidden(message);
    const auto json = write_message(message);
    if (!json) {
      history_.stop(json.error());
      return unexpected{json.error()};
    }
    batch_.add(*json, ++written_);
    return {};
  }

  /// Skips a message that must stay hidden from late joiners. An import can
  /// only append messages, so all current members could read it.
  expected<void> skip_hidden(json_view message) {
    context_.summary.rejected.add(
      "the message " + message["cid"].text() + " in " + conv_
      + ": members who joined later could read it; to add it, delete the group "
        "and pass --restore-conversation");
    return unexpected{reasons::rejected};
  }

  /// The error is the reason to stop before this message.
  expected<std::string> write_message(json_view message) {
    auto fields = json_object{}.copy(
      message, {"from", "ts", "cid", "mentions", "mentions_all", "edited",
                "deleted", "pinned", "hook", "hook_creator", "thread_only",
                "actions", "once", "for", "counts"});
    if (const auto decided = message["decided"]; !decided.is_null())
      fields.set("decided", raw_json{write_decision(decided)});
    auto body = choose_body(message["body"]);
    // Nobody can finish a streamed message after the import, so mark an
    // unfinished one as failed.
    if (const auto status = message["stream"].text(); !status.empty())
      fields.set("stream", status == "open" ? std::string{"failed"} : status);
    fields.set_list("reactions",
                    list_reactions(message["reactions"], context_));
    if (const auto number = message["reply_to"].number())
      if (const auto seq = find_seq(*number))
        fields.set("reply_to", *seq);
    std::vector<std::string> uploads;
    for (const auto* list : {"missing_files", "files"})
      for (const auto file : message[list]) {
        const auto upload = write_file(file);
        if (!upload)
          return upload;
        if (!upload->empty())
          uploads.push_back(*upload);
        else if (body == "{}") // a placeholder avoids an empty message
          body
            = json_object{}.set("text", '[' + file["name"].text() + ']').text();
      }
    fields.set("body", raw_json{body});
    return fields.set_list("files", uploads).text();
  }

  std::string write_decision(json_view decided) {
    auto fields = json_object{}.copy(
      decided, {"by", "action", "ts", "credential", "key", "edited"});
    if (const auto body = decided["body"]; !body.is_null())
      fields.set("body", raw_json{choose_body(body, 1)});
    return fields.text();
  }

  /// Uploads an attachment. The result is empty if the file is skipped.
  expected<std::string> write_file(json_view file) {
    const auto id = context_.upload_exported(file, {.conv = conv_});
    if (!id || id->empty())
      return id;
    auto fields
      = json_object{}.set("id", *id).copy(file, {"width", "height", "preview"});
    if (file["thumbnail"].is_null())
      return fields.text();
    const auto small
      = context_.upload_exported(file["thumbnail"], {.conv = conv_});
    if (!small)
      return small;
    return (small->empty() ? fields : fields.set("thumbnail", *small)).text();
  }

  /// A body that `msg.send` accepted can exceed the JSON depth limit here,
  /// because `msg.import` nests it deeper.
  std::string choose_body(json_view body, std::size_t extra_levels = 0) {
    if (body.is_null())
      return "{}";
    if (fits_as_body(body.raw(), limits::stream_body_bytes_max, extra_levels))
      return std::string{body.raw()};
    ++context_.summary.extras_left_out[reasons::bodies];
    const auto text = body["text"].text();
    const auto plain = json_object{}.set("text", text).text();
    return fits_as_body(plain, limits::stream_body_bytes_max)
             ? plain
             : make_bodies({.text = text}).front();
  }

  /// Maps a message's number in the export to its sequence number on the node.
  /// This may have to send the pending messages first.
  std::optional<std::uint64_t> find_seq(std::uint64_t number) {
    const auto key = keys_.find(number);
    if (key == keys_.end())
      return std::nullopt;
    if (history_.find(key->second) == nullptr) {
      batch_.flush();
      history_.refresh();
    }
    const auto* stored = history_.find(key->second);
    return stored == nullptr ? std::nullopt : std::optional{stored->seq};
  }

  caucus_import_context& context_;
  json_view row_;
  std::string conv_;
  /// Maps a message's number in the export to a hash of its author and
  /// idempotency key.
  std::unordered_map<std::uint64_t, std::uint64_t> keys_;
  stored_history history_;
  /// Members still to be added, keyed by the number of the first exported
  /// message visible to them (0: full history).
  std::map<std::uint64_t, std::vector<std::string>> absent_;
  std::vector<json_view> members_; // the exported members to import
  std::map<std::string, std::uint64_t> timeouts_; // before this run, by user
  std::set<std::string> removed_;                 // banned before this run
  group_changes changes_;                         // before this run
  bool lacks_ban_ = false;                        // this run has skipped a ban
  /// Exported messages before this number are hidden from a member who was in
  /// the group before this run.
  std::uint64_t hidden_below_ = 0;
  bool has_hidden_history_ = false; // this run has set `history` to `joined`
  bool is_stopped_ = false;         // a later run has to import the rest
  message_batch batch_;
  std::uint64_t written_ = 0; // message count
};

/// Returns the content of export.json. Throws unless this is a full export.
std::string read_export_head(const file_opener& open) {
  const auto file = open("export.json");
  if (!file)
    throw std::runtime_error{"the export has no export.json"};
  std::string text;
  read_bounded_line(*file, text);
  const auto head = json_view::parse(text);
  if (head["format"].text() != "caucus"
      || head["version"].number() != export_format_version)
    throw std::runtime_error{
      "export.json specifies an unsupported format or version"};
  if (!head["user"].is_null())
    throw std::runtime_error{
      "a single-user export cannot be imported; use `caucus export --all`"};
  return text;
}

/// Detects a file that was cut at the end of a line, and an incomplete export.
void compare_with_head(json_view head, std::uint64_t users,
                       import_summary& summary) {
  for (const auto& [name, found] :
       {std::pair<std::string, std::uint64_t>{"users", users},
        {"conversations", summary.rooms.found},
        {"messages", summary.messages.found}})
    if (const auto written = head[name].number().value_or(0); found < written)
      summary.unreadable.add("export.json counts " + std::to_string(written)
                             + ' ' + name + ", but the files have only "
                             + std::to_string(found));
  if (const auto lost = head["lost"].number().value_or(0); lost > 0)
    summary.unreadable.add("`caucus export` could not export "
                           + counted_noun(lost, "item"));
}

/// First pass: counts the records, reports the invalid ones, and accounts for
/// the files.
void count_caucus_export(caucus_import_context& context,
                         const source_directory& directory) {
  const auto head = read_export_head(context.open);
  auto& summary = context.summary;
  file_inventory inventory;
  for (const auto& path : directory.list())
    inventory.add(path);
  inventory.claim("export.json");
  const auto read = [&](const std::string& path, const row_sink& take) {
    inventory.claim(path);
    context.read_lines(path, take, &summary.unreadable);
  };
  const auto claim = [&](json_view file) {
    for (; !file.is_null(); file = file["thumbnail"])
      inventory.claim(file["path"].text());
  };
  std::uint64_t users = 0;
  read("users.jsonl", [&](json_view row) {
    ++users;
    claim(row["avatar"]);
  });
  read("conversations.jsonl", [&](json_view row) {
    ++summary.rooms.found;
    claim(row["avatar"]);
    read(row["messages"].text(), [&](json_view message) {
      ++summary.messages.found;
      for (const auto file : message["files"])
        claim(file);
    });
  });
  summary.add_files(inventory);
  compare_with_head(json_view::parse(head), users, summary);
}

/// Counts the outcome, also for the messages that the import has not reached.
void import_exported_conversation(caucus_import_context& context,
                                  json_view row) {
  auto& summary = context.summary;
  const auto count_outcomes = [&counts = summary.messages] {
    return counts.added + counts.known + counts.count_left_out();
  };
  auto wanted = count_outcomes();
  const auto* reason = reasons::deleted_here;
  try {
    if (const auto is_new = caucus_conversation_import{context, row}.run()) {
      ++(*is_new ? summary.rooms.added : summary.rooms.known);
      return;
    }
  } catch (const node_rejection& rejection) {
    reason = reasons::rejected;
    summary.rejected.add(row["conv"].text() + ": " + rejection.what());
  }
  ++summary.rooms.left_out[reason];
  context.read_lines(row["messages"].text(), [&](json_view) { ++wanted; });
  if (const auto done = count_outcomes(); wanted > done)
    summary.messages.left_out[reason] += wanted - done;
}

} // namespace

import_summary import_caucus_export(const source_directory& directory,
                                    const import_rules& rules,
                                    const node_api& node) {
  caucus_import_context context{directory.open, node, rules};
  count_caucus_export(context, directory);
  caucus_user_import users{context};
  users.create_all();
  auto& summary = context.summary;
  progress meter{"conversations"};
  std::uint64_t done = 0;
  context.read_lines("conversations.jsonl", [&](json_view row) {
    import_exported_conversation(context, row);
    meter.show(++done, summary.rooms.found);
  });
  // Delete accounts only after a complete import: a rerun may still need them.
  if (summary.rooms.count_lost() + summary.messages.count_lost() == 0)
    users.remove_former_members();
  return summary;
}

} // namespace caucus::cli
