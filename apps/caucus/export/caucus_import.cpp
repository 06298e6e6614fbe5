// Sends the records of a Caucus export to a node, which validates them. An
// invalid record or field is reported in the summary, and the import continues.
#include "apps/caucus/export/caucus_import.hpp"

#include "apps/caucus/back_end/node_calls.hpp"
#include "apps/caucus/export/exporter.hpp"
#include "apps/caucus/import/group_changes.hpp"
#include "apps/caucus/import/message_batch.hpp"
#include "apps/caucus/import/message_bodies.hpp"
#include "apps/caucus/load/progress.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "storage/files/digest.hpp"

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
struct caucus_import_context {
  const file_opener& open;
  const node_api& node;
  import_summary summary{};
  /// User IDs whose account on this server is verified to be the exported
  /// user's.
  std::set<std::string> accounts{};
  std::set<std::string> deleted_users{}; // according to the export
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
      else if (faults != nullptr)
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

  /// Returns null if the file is missing or does not match the hash in its
  /// name.
  [[nodiscard]] std::unique_ptr<std::istream>
  open_checked(const std::string& path) const {
    const auto stem = std::filesystem::path{path}.stem().string();
    const bool is_hash
      = stem.size() == files::sha256_digits
        && stem.find_first_not_of("0123456789abcdef") == stem.npos;
    auto file = open(path);
    const auto content = file ? files::measure_stream(*file) : std::nullopt;
    if (!content || (is_hash && content->sha256 != stem))
      return nullptr;
    return file;
  }

  /// Uploads an exported file. Returns its ID, or nullopt if the file is
  /// invalid. Throws `node_rejection` if the node accepts no uploads, so a
  /// later run can retry.
  std::optional<std::string> upload(json_view file, upload_details details) {
    const auto path = file["path"].text();
    details.name = file["name"].is_null() ? "picture" : file["name"].text();
    details.type = file["type"].text();
    try {
      if (const auto content = open_checked(path))
        return node.upload(details, *content);
      summary.unreadable.add(path + " is damaged or missing");
    } catch (const bad_record& reason) {
      summary.rejected.add(path + " of " + details.conv + details.user + ": "
                           + reason.what());
    }
    return std::nullopt;
  }

  void set_avatar(json_object command, json_view file,
                  const upload_details& owner) {
    if (file.is_null())
      return;
    try {
      if (const auto id = upload(file, owner))
        call_node(node, command.set("avatar", *id));
    } catch (const node_rejection& reason) {
      summary.rejected.add("the avatar of " + owner.conv + owner.user + ": "
                           + reason.what());
    }
  }
};

// -- users --------------------------------------------------------------------

class caucus_user_import {
public:
  explicit caucus_user_import(caucus_import_context& context)
    : context_(context) {}

  void create_all(const std::set<std::string>& existing_users) {
    line_list foreign;
    context_.summary.unmatched_users = existing_users;
    context_.read_lines("users.jsonl", [&](json_view row) {
      const auto user = row["user"].text();
      ++context_.summary.users.found;
      context_.summary.unmatched_users.erase(user);
      if (row["removed"].is_true())
        context_.deleted_users.insert(user);
      try {
        if (check_account(row) || existing_users.contains(user))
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
    for_each_unused([this](json_view row) { create(row); });
    for_each_unused([this](json_view row) {
      add_relations("contact.add", row, row["contacts"]);
      add_relations("block.add", row, row["blocks"]);
      lend_rights(row, R"({"profile":null,"find":null})");
      if (!row["right_overrides"].is_null())
        put_rights(row, row["right_overrides"].raw());
    });
  }

  /// Deletes the accounts that the export marks as deleted. Call this last: a
  /// direct conversation with a deleted account cannot be created.
  void remove_former_members() {
    for_each_unused([this](json_view row) {
      if (row["removed"].is_true())
        call_node(
          context_.node,
          make_op("user.remove").copy(row, {"user"}).set("messages", "keep"));
    });
  }

private:
  static std::string origin_of(json_view row) {
    return row["origin"].is_null() ? make_origin("caucus", row["user"].text())
                                   : row["origin"].text();
  }

  void create(json_view row) {
    const auto user = row["user"].text();
    auto put = make_op("user.put");
    put.set("origin", origin_of(row))
      .copy(row, {"user", "restricted", "guest"});
    if (new_.contains(user) && !row["email"].is_null())
      put.copy(row, {"email"})
        .set("email_digests", row["email_digests"].is_true());
    if (new_.contains(user) || row["role"].text() != "admin")
      put.copy(row, {"role"}); // never undo a demotion
    try {
      context_.call_with_details(put, row, {"name", "data"}, user);
    } catch (const node_rejection& reason) {
      auto& counts = context_.summary.users;
      --(new_.contains(user) ? counts.added : counts.known);
      return lose_user(user, reason);
    }
    lend_rights(row, R"({"profile":true,"find":true})");
    fill_profile(row);
    if (row["disabled"].is_true() || row["removed"].is_true())
      call_node(context_.node,
                make_op("user.put").set("user", user).set("disabled", true));
  }

  void lose_user(const std::string& user, const node_rejection& reason) {
    ++context_.summary.users.left_out[reasons::rejected];
    context_.summary.rejected.add("the user " + user + ": " + reason.what());
    context_.accounts.erase(user);
    unused_.erase(user);
  }

  /// Returns false if the exported user's ID is already taken on this server by
  /// an account that may belong to someone else.
  bool check_account(json_view row) {
    const auto response
      = call_node(context_.node, make_op("user.info").copy(row, {"user"}),
                  "user_not_found");
    const auto account = response.ok();
    auto& counts = context_.summary.users;
    if (account.is_null())
      new_.insert(row["user"].text());
    ++(account.is_null() ? counts.added : counts.known);
    if (!account["removal"].is_null())
      return row["removed"].is_true();
    const bool is_own
      = account.is_null() || account["origin"].text() == origin_of(row);
    // Modify only imported accounts that have no login method yet (not
    // `claimed`). Skip disabled ones, unless the import still has to delete
    // them.
    if (is_own && !account["claimed"].is_true()
        && (!account["disabled"].is_true() || row["removed"].is_true()))
      unused_.insert(row["user"].text());
    if (is_own && !account.is_null())
      report_existing(row, account);
    return is_own
           || (account["role"].text() == "service"
               && row["role"].text() == "service");
  }

  /// Accounts have no history, so a change made on this server looks like the
  /// result of an interrupted import.
  void report_existing(json_view row, json_view account) {
    const auto user = row["user"].text();
    const bool is_admin = account["role"].text() == "admin";
    const bool wants_admin = row["role"].text() == "admin";
    if (wants_admin && !is_admin)
      context_.summary.kept.add(user + " is not a server admin");
    if (unused_.contains(user))
      context_.summary.reset_users.add(user);
    else if (is_admin && !wants_admin)
      context_.summary.conflicts.add(user + " stays a server admin");
  }

  void for_each_unused(const row_sink& take) {
    context_.read_lines("users.jsonl", [&](json_view row) {
      const auto user = row["user"].text();
      try {
        if (unused_.contains(user))
          take(row);
      } catch (const node_rejection& reason) {
        context_.summary.rejected.add(user + ": " + reason.what());
      }
    });
  }

  void put_rights(json_view row, std::string_view patch) {
    context_.try_call(
      make_op("user.put").copy(row, {"user"}).set("rights", raw_json{patch}),
      row["user"].text());
  }

  /// Changes the user's permissions temporarily, because the import acts as
  /// that user to set the profile, contacts and blocks.
  void lend_rights(json_view row, std::string_view patch) {
    for (const auto* name : {"about", "avatar", "contacts", "blocks"})
      if (!row[name].is_null())
        return put_rights(row, patch);
  }

  void fill_profile(json_view row) {
    const auto user = row["user"].text();
    auto command = make_op("profile.set").set("as", user);
    context_.set_avatar(command, row["avatar"], {.user = user});
    if (!row["about"].is_null())
      context_.try_call(command.copy(row, {"about"}), user);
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
  /// Imported accounts that have no login method yet and are not disabled. The
  /// import modifies only these.
  std::set<std::string> unused_;
  std::set<std::string> new_; // users who had no account before this import
};

// -- conversations ------------------------------------------------------------

/// Converts `{"x": [users]}` to the reaction format of `msg.import`.
std::vector<std::string> list_reactions(json_view reactions) {
  std::vector<std::string> rows;
  if (reactions.is(json_kind::object))
    for (json_walk walk{{json_kind::object, reactions.raw()}}; walk.next();)
      rows.push_back(
        json_object{}
          .set("reaction", raw_json{'"' + std::string{walk.key()} + '"'})
          .set("users", raw_json{walk.value().raw})
          .text());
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
      batch_(context.node, context.summary, conv_) {}

  /// Imports the conversation, and returns whether it is new. Throws
  /// `node_rejection`.
  bool run() {
    const auto info
      = call_node(context_.node, command("conv.info"), "conv_not_found");
    const bool is_new = info.ok().is_null();
    const bool is_group = !is_direct(conv_id{conv_});
    if (!is_new) {
      changes_ = group_changes{context_.node, conv_, context_.find_own_user()};
      read_stored();
    }
    read_members();
    if (!is_new && is_group) {
      reject_foreign_group();
      if (info.ok()["open"].is_true() && !row_["open"].is_true())
        throw node_rejection{
          "the group is private in the export, but public on "
          "this server; make it private, and import again"};
      leave_out_departed();
    }
    if (is_new)
      create();
    if (is_new && is_recreated(context_.node, conv_))
      context_.summary.recreated.add(conv_);
    restore_bans();
    context_.read_lines(row_["messages"].text(),
                        [this](json_view message) { add(message); });
    batch_.flush();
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
      if (context_.deleted_users.contains(user))
        continue; // the deletion had not reached this group yet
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
  void reject_foreign_group() {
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
    if (!present.empty() || has_own_messages_ || has_own_bans())
      throw node_rejection{
        "a group with this id is in use: it has members, bans "
        "or messages that the export lacks"};
  }

  void leave_out_departed() {
    for (auto& group : absent_)
      std::erase_if(group.second, [this](const std::string& user) {
        const auto subject = conv_ + ": the membership of " + user;
        if (changes_.has_left(user))
          context_.summary.kept.add(subject);
        else if (changes_.has_expired())
          context_.summary.redone.add(subject);
        return changes_.has_left(user);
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

  void create() {
    auto put = command("conv.put");
    if (is_direct(conv_id{conv_})) {
      call_node(context_.node, put);
      return;
    }
    put.set("restore", true).copy(row_, {"public", "group_dm"});
    // Exports before 1.2 lack `by_backend`, so the id must decide too.
    put.set("team", !row_["by_backend"].is_true()
                      && (!is_named(conv_id{conv_})
                          || row_["data"]["imported"].is_true()));
    if (!opens_last())
      put.copy(row_, {"open"});
    try {
      context_.call_with_details(
        json_object{put}.set("members", first_members(absent_[0])), row_,
        {"title", "topic", "data"}, conv_);
    } catch (const node_rejection&) {
      // Retry without members. `finish_group` reports the rejected member
      // later.
      context_.call_with_details(put, row_, {"title", "topic", "data"}, conv_);
    }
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
    if (user == context_.find_own_user())
      throw node_rejection{
        "an account cannot ban itself; import again with the "
        "API key of another account"};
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
    return stable_hash(message["from"].text() + ' ' + message["cid"].text());
  }

  /// Fetches the sequence numbers that the node has assigned to messages since
  /// the last call.
  void read_stored() {
    read_through_ = read_all_messages(
      context_.node, conv_, read_through_, [this](json_view message) {
        seqs_.emplace(key_of(message), message["seq"].number().value_or(0));
        has_own_messages_ |= !message["imported"].is_true();
      });
  }

  void add(json_view message) {
    const auto number = message["number"].number().value_or(0);
    add_latecomers(number);
    if (seqs_.contains(key_of(message)))
      ++context_.summary.messages.known;
    else if (number < hidden_below_)
      skip_hidden(message);
    else
      batch_.add(write_message(message), ++written_);
    keys_[number] = key_of(message);
  }

  /// Skips a message that must stay hidden from late joiners. An import can
  /// only append messages, so all current members could read it.
  void skip_hidden(json_view message) {
    ++context_.summary.messages.left_out[reasons::rejected];
    context_.summary.rejected.add(
      "the message " + message["cid"].text() + " in " + conv_
      + ": members who joined later could read it; to add it, delete the group "
        "and import again");
  }

  std::string write_message(json_view message) {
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
    fields.set_list("reactions", list_reactions(message["reactions"]));
    if (const auto number = message["reply_to"].number())
      if (const auto seq = find_seq(*number))
        fields.set("reply_to", *seq);
    std::vector<std::string> uploads;
    for (const auto file : message["files"]) {
      if (const auto id = context_.upload(file, {.conv = conv_}))
        uploads.push_back(write_file(*id, file));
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

  std::string write_file(const std::string& id, json_view file) {
    auto fields
      = json_object{}.set("id", id).copy(file, {"width", "height", "preview"});
    if (!file["thumbnail"].is_null())
      if (const auto small
          = context_.upload(file["thumbnail"], {.conv = conv_}))
        fields.set("thumbnail", *small);
    return fields.text();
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
    if (!seqs_.contains(key->second)) {
      batch_.flush();
      read_stored();
    }
    const auto seq = seqs_.find(key->second);
    return seq == seqs_.end() ? std::nullopt : std::optional{seq->second};
  }

  caucus_import_context& context_;
  json_view row_;
  std::string conv_;
  /// Maps a message's number in the export to a hash of its author and
  /// idempotency key.
  std::unordered_map<std::uint64_t, std::uint64_t> keys_;
  /// Maps a hash of author and idempotency key to the message's seq on the
  /// node.
  std::unordered_map<std::uint64_t, std::uint64_t> seqs_;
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
  std::uint64_t read_through_ = 0;
  bool has_own_messages_ = false; // has messages that were not imported
  message_batch batch_;
  std::uint64_t written_ = 0; // message count
};

/// First pass: counts the records, and reports the invalid ones.
void count_caucus_export(caucus_import_context& context) {
  std::string text;
  const auto file = context.open("export.json");
  if (!file)
    throw std::runtime_error{"the export has no export.json"};
  read_bounded_line(*file, text);
  const auto head = json_view::parse(text);
  if (head["format"].text() != "caucus"
      || head["version"].number() != export_format_version)
    throw std::runtime_error{
      "export.json specifies an unsupported format or version"};
  if (!head["user"].is_null())
    throw std::runtime_error{
      "a single-user export cannot be imported; use `caucus export --all`"};
  auto& summary = context.summary;
  context.read_lines(
    "users.jsonl", [](json_view) {}, &summary.unreadable);
  const auto count_conversation = [&](json_view row) {
    ++summary.rooms.found;
    context.read_lines(
      row["messages"].text(), [&](json_view) { ++summary.messages.found; },
      &summary.unreadable);
  };
  context.read_lines("conversations.jsonl", count_conversation,
                     &summary.unreadable);
}

} // namespace

import_summary import_caucus_export(const file_opener& open,
                                    const std::set<std::string>& existing_users,
                                    const node_api& node) {
  caucus_import_context context{open, node};
  count_caucus_export(context);
  caucus_user_import users{context};
  users.create_all(existing_users);
  auto& summary = context.summary;
  progress meter{"conversations"};
  std::uint64_t done = 0;
  context.read_lines("conversations.jsonl", [&](json_view row) {
    try {
      const bool is_new = caucus_conversation_import{context, row}.run();
      ++(is_new ? summary.rooms.added : summary.rooms.known);
    } catch (const node_rejection& reason) {
      ++summary.rooms.left_out[reasons::rejected];
      summary.rejected.add(row["conv"].text() + ": " + reason.what());
    }
    meter.show(++done, summary.rooms.found);
  });
  if (auto& messages = summary.messages; summary.rooms.count_left_out() > 0)
    messages.left_out[reasons::rejected]
      = messages.found - messages.added - messages.known;
  // Delete accounts only after a complete import: a rerun may still need them.
  if (summary.rooms.left_out.empty() && summary.messages.left_out.empty())
    users.remove_former_members();
  return summary;
}

} // namespace caucus::cli
