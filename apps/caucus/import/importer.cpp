// Sends an export's users, conversations and messages to a node, and counts the
// outcomes.
#include "apps/caucus/import/importer.hpp"

#include "apps/caucus/back_end/node_calls.hpp"
#include "apps/caucus/import/group_changes.hpp"
#include "apps/caucus/import/message_batch.hpp"
#include "apps/caucus/import/message_bodies.hpp"
#include "apps/caucus/import/room_plan.hpp"
#include "model/accounts/display_name.hpp"
#include "model/accounts/email.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/limits/files.hpp"
#include "net/slack/emoji_codes.hpp"
#include "support/encoding/json_view.hpp"
#include "support/encoding/json_writer.hpp"
#include "support/encoding/utf8.hpp"
#include "support/expected.hpp"

#include <algorithm>
#include <span>
#include <stdexcept>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace caucus::cli {

namespace {

/// Maximum number of members per `conv.put`, so that their IDs fit into one
/// request.
constexpr std::size_t members_at_once = 500;

/// The custom `data` field that marks a group chat as created by an import.
constexpr std::string_view imported_data = R"({"imported":true})";

/// Sends commands, and records those that the node rejects.
class node_commands {
public:
  node_commands(const node_api& api, line_list& rejected)
    : api_(api), rejected_(rejected) {}

  [[nodiscard]] const node_api& api() const { return api_; }

  /// Returns one response per command.
  std::vector<node_response> ask_all(std::span<const std::string> commands) {
    std::vector<node_response> responses;
    while (responses.size() < commands.size()) {
      const auto rest = commands.subspan(responses.size());
      const auto some
        = rest.first(std::min(rest.size(), limits::frame_commands_max));
      std::string request;
      append_list(request, some, [&](const auto& one) { request += one; });
      const auto reply = api_.run(request);
      const auto list = json_view::parse(reply);
      if (list.count() != some.size())
        throw std::runtime_error{"the node did not respond to a command"};
      for (const auto response : list)
        responses.push_back({std::string{response.raw()}});
    }
    return responses;
  }

  template <class Write>
  node_response ask(Write write) {
    const auto command = json_of(write);
    return ask_all({&command, 1}).front();
  }

  /// Whether the command succeeded. A rejection is recorded, and makes the
  /// import exit with an error at the end.
  bool is_done(const node_response& response, const std::string& subject) {
    const bool is_rejected = response.ok().is_null();
    if (is_rejected)
      rejected_.add(subject + ": " + response.error("text"));
    return !is_rejected;
  }

private:
  const node_api& api_;
  line_list& rejected_;
};

// -- accounts -----------------------------------------------------------------

/// Creates the accounts, and checks that no ID belongs to a different user.
class account_import {
public:
  account_import(node_commands& node, const std::set<std::string>& existing,
                 import_summary& summary)
    : node_(node), existing_(existing), counts_(summary.users),
      extras_left_out_(summary.extras_left_out) {}

  void run(const std::vector<source_user>& users) {
    std::vector<std::string> commands;
    for (const auto& imported : users)
      commands.push_back(json_of([&](json_fields& put) {
        put("op", "user.info");
        put("user", imported.user);
      }));
    const auto accounts = node_.ask_all(commands);
    std::vector<const source_user*> changed;
    std::vector<std::string> additions;
    commands.clear();
    for (std::size_t i = 0; i < users.size(); ++i)
      if (needs_put(users[i], accounts[i])) {
        changed.push_back(&users[i]);
        commands.push_back(write_put(users[i]));
      } else if (lacks_email(users[i], accounts[i].ok())) {
        additions.push_back(write_email(users[i]));
      }
    stop_for_foreign_accounts();
    for (const auto& response : node_.ask_all(additions))
      node_.is_done(response, "an email address");
    const auto responses = node_.ask_all(commands);
    for (std::size_t i = 0; i < changed.size(); ++i) {
      const auto& user = changed[i]->user;
      if (responses[i].error("code") == "conflict") // registered just now
        foreign_.push_back(user);
      else
        ++(require(responses[i], user)["is_new"].is_true() ? counts_.added
                                                           : counts_.known);
    }
    stop_for_foreign_accounts();
  }

private:
  /// Aborts the import if the node rejects an account, because anyone could
  /// then register that user ID.
  static json_view require(const node_response& response,
                           const std::string& user) {
    if (response.ok().is_null())
      throw std::runtime_error{"the node rejected the user " + user + ": "
                               + response.error("text")};
    return response.ok();
  }

  /// Whether to create or update the account. An imported account with the
  /// `member` role and no login method yet gets the source's password hash.
  /// Other existing accounts stay unchanged.
  bool needs_put(const source_user& imported, const node_response& response) {
    if (response.error("code") == "user_not_found")
      return true;
    const auto account = require(response, imported.user);
    const bool is_own = account["origin"].text() == imported.origin;
    if (!imported.password_hash.empty()) {
      if (is_own && !account["claimed"].is_true()
          && account["role"].text() == "member")
        return true;
      ++extras_left_out_
        ["passwords of users who keep their Caucus credentials"];
    }
    if (is_own || existing_.contains(imported.user))
      ++counts_.known;
    else
      foreign_.push_back(imported.user);
    return false;
  }

  /// True for an unclaimed account that 1.1 imported without its address.
  static bool lacks_email(const source_user& imported, json_view account) {
    return account["origin"].text() == imported.origin
           && !account["claimed"].is_true() && account["email"].is_null()
           && imported.state == source_user_state::active
           && valid_email(imported.email);
  }

  static std::string write_email(const source_user& imported) {
    return json_of([&](json_fields& put) {
      put("op", "user.put");
      put("user", imported.user);
      put("origin", imported.origin);
      put("email", imported.email);
    });
  }

  std::string write_put(const source_user& imported) {
    const bool is_active = imported.state == source_user_state::active;
    const bool has_email = is_active && valid_email(imported.email);
    if (is_active && !has_email && !imported.email.empty())
      ++extras_left_out_["invalid email addresses"];
    if (is_active && imported.is_admin)
      ++extras_left_out_["admin roles (assign them again in /admin)"];
    return json_of([&](json_fields& put) {
      put("op", "user.put");
      put("user", imported.user);
      put("origin", imported.origin);
      if (const auto name = make_display_name(imported.name); !name.empty())
        put("name", name);
      if (!is_active)
        put("disabled", true);
      if (imported.is_guest)
        put("guest", true);
      if (has_email)
        put("email", imported.email);
      if (!imported.password_hash.empty())
        put("password_hash", imported.password_hash);
    });
  }

  void stop_for_foreign_accounts() const {
    if (foreign_.empty())
      return;
    std::string text = "no conversation was imported, because these accounts "
                       "already exist and were not created by this import:\n";
    for (const auto& user : foreign_)
      text += "  " + user + '\n';
    throw std::runtime_error{
      text
      + "Their owners could read the messages of the imported users with the "
        "same ids.\nIf an account belongs to the same user, add "
        "--existing-user NAME. If not, add --rename-user NAME=OTHER."};
  }

  node_commands& node_;
  const std::set<std::string>& existing_;
  record_counts& counts_;
  reason_counts& extras_left_out_;
  std::vector<std::string> foreign_;
};

// -- messages -----------------------------------------------------------------

/// Imports one conversation's messages, and records the outcome of each.
class message_import {
public:
  message_import(node_commands& node, const chat_export& from,
                 import_summary& summary, std::string conv)
    : node_(node), users_(from.users), open_file_(from.open_file),
      skips_rejected_files_(from.skips_rejected_files), summary_(summary),
      conv_(std::move(conv)), batch_(node.api(), summary, conv_) {}

  /// Skips all further messages with this reason.
  void give_up(std::string reason) { failure_ = std::move(reason); }

  /// Skips the messages that no earlier import has stored, with this reason.
  void skip_new(std::string reason) { skip_new_reason_ = std::move(reason); }

  /// Reads the messages stored since the last call. The first call finds those
  /// from earlier imports, which the node itself deduplicates for only a week.
  /// The paging loop duplicates `read_all_entries`: change both together.
  void read_history() {
    for (bool more = true; more;) {
      const auto response = node_.ask([&](json_fields& put) {
        put("op", "msg.history");
        put("conv", conv_);
        put("limit", limits::history_page_max);
        put("after", read_through_);
        put("linearizable", true);
      });
      if (!node_.is_done(response, "the history of " + conv_))
        return give_up(reasons::rejected);
      const auto page = response.ok();
      for (const auto entry : page["messages"]) {
        const auto key = key_of(entry["from"].text(), entry["cid"].text());
        known_.emplace(key, entry["seq"].number().value_or(0));
        if (entry["pinned"].is_true())
          pins_.insert(key);
      }
      read_through_ = page["to_seq"].number().value_or(0);
      more = page["more"].is_true();
    }
  }

  void add(old_record record) {
    ++summary_.messages.found;
    const auto queued
      = std::visit([this](auto& content) { return queue(content); }, record);
    if (!queued)
      ++summary_.messages.left_out[queued.error()];
  }

  void flush() { batch_.flush(); }

private:
  static std::uint64_t key_of(const std::string& from, const std::string& cid) {
    return stable_hash(from + ' ' + cid);
  }

  /// Derives a valid idempotency key from `cid`, different for each `variant`.
  static std::string derive_cid(const std::string& cid, std::uint64_t variant) {
    return "import-"
           + std::to_string(stable_hash(cid + ' ' + std::to_string(variant)));
  }

  // In both overloads, the error is the reason to skip the message.

  static expected<void> queue(const left_out& record) {
    return unexpected{record.reason};
  }

  expected<void> queue(old_post& post) {
    if (!failure_.empty())
      return unexpected{failure_};
    if (post.ts == 0 || post.ts > limits::import_time_max)
      return unexpected{"messages without a timestamp"};
    if (post.author.empty() && post.program.empty())
      return unexpected{"messages without an author"};
    const auto* author = users_.find(post.author);
    if (author == nullptr && post.program.empty())
      return unexpected{
        "messages from users who joined during the import (run it again)"};
    const bool keeps_body = fits_as_body(post.body);
    if (!keeps_body && post.text.empty())
      return unexpected{reasons::no_text};
    if (!keeps_body && !post.body.empty())
      ++summary_.extras_left_out[reasons::bodies];
    const auto from = author != nullptr ? author->user : bot_id(post.program);
    auto bodies = keeps_body ? std::vector{post.body} : make_bodies(post);
    const auto root_cid
      = stable_hash(post.parent_cid.empty() ? post.cid : post.parent_cid);
    if (!make_cid_unique(from, post))
      return unexpected{reasons::copy};
    std::vector<std::string> uploads;
    if (!known_.contains(key_of(from, post.cid))) {
      if (!skip_new_reason_.empty())
        return unexpected{skip_new_reason_};
      uploads = upload_files(post);
      if (!skip_new_reason_.empty())
        return unexpected{skip_new_reason_};
    }
    // Rebuild the body without the `[name]` placeholders of uploaded files. A
    // long message that is split keeps them, so that every run splits it
    // identically.
    if (!uploads.empty() && bodies.size() == 1)
      bodies = make_bodies(post);
    bool is_new = false;
    for (std::size_t part = 0; part < bodies.size(); ++part)
      is_new |= queue_part(from, post, part, bodies[part], uploads);
    parents_.emplace(root_cid, key_of(from, post.cid));
    if (is_new)
      count_changes(post, bodies.size());
    else
      ++summary_.messages.known;
    return {};
  }

  void count_changes(const old_post& post, std::size_t parts) {
    if (parts > 1)
      ++summary_.changes["long messages that were split"];
    if (!post.program.empty())
      ++summary_.changes["messages of bots, whose authors have no account"];
    if (post.is_edited)
      ++summary_.extras_left_out["edit times (the last version is imported)"];
  }

  /// Uploads the attachments, and removes their `[name]` placeholders from the
  /// text. Returns the message's `files` field.
  std::vector<std::string> upload_files(old_post& post) {
    std::vector<std::string> uploads;
    for (const auto& file : post.files) {
      const auto id
        = uploads.size() < limits::message_files_max ? upload(file) : "";
      if (!skip_new_reason_.empty())
        break;
      if (id.empty()) {
        ++summary_.extras_left_out[reasons::files];
        continue;
      }
      auto fields = json_object{}.set("id", id);
      if (std::min(file.width, file.height) > 0
          && std::max(file.width, file.height) <= limits::picture_side_max)
        fields.set("width", file.width).set("height", file.height);
      uploads.push_back(fields.text());
      const auto line = "\n[" + file.name + ']';
      if (const auto start = ('\n' + post.text).rfind(line); start != line.npos)
        post.text.erase(start == 0 ? 0 : start - 1, line.size());
    }
    return uploads;
  }

  /// Returns the file ID, or an empty string if the file must be skipped.
  std::string upload(const old_file& file) {
    std::unique_ptr<std::istream> content;
    try {
      content = open_file_(file.path);
    } catch (const std::runtime_error& reason) {
      summary_.unreadable.add(file.name + ": " + reason.what());
    }
    if (!content)
      return {};
    try {
      return node_.api().upload(
        {make_label(file.name, limits::file_name_bytes_max),
         file.type.empty() ? guess_file_type(file.name) : file.type, conv_},
        *content);
    } catch (const node_rejection& reason) {
      summary_.rejected.add(file.name + " in " + conv_ + ": " + reason.what());
      // No later import could add the file, or insert its message here.
      if (!skips_rejected_files_)
        skip_new(reasons::after_rejected_file);
      return {};
    }
  }

  /// The node deduplicates by author and idempotency key (`cid`), so a
  /// colliding key is replaced. Returns false for a true duplicate, with the
  /// same timestamp and content.
  bool make_cid_unique(const std::string& from, old_post& post) {
    const auto content = stable_hash(post.text + post.body) + post.ts;
    if (post.cid.empty()
        || make_label(post.cid, limits::cid_bytes_max) != post.cid)
      post.cid = derive_cid(post.cid, 0);
    for (;; post.cid = derive_cid(post.cid, content)) {
      const auto [seen, is_new]
        = seen_.emplace(key_of(from, post.cid), content);
      if (is_new || seen->second == content)
        return is_new;
    }
  }

  /// Queues one part of a message; long messages have several. Returns false if
  /// that part was already imported.
  bool queue_part(const std::string& from, const old_post& post,
                  std::size_t part, const std::string& body,
                  const std::vector<std::string>& uploads) {
    const auto cid = part == 0 ? post.cid : derive_cid(post.cid, part);
    if (known_.contains(key_of(from, cid)))
      return false;
    auto message = json_of([&](json_fields& put) {
      put("from", from);
      put("ts", post.ts);
      put("cid", cid);
      put("body", raw_json{body});
      if (const auto parent = find_parent(post)) {
        put("reply_to", *parent);
        put("thread_only", !post.is_in_room);
      }
      if (part == 0)
        write_extras(put, post, key_of(from, cid));
      if (part == 0 && !uploads.empty())
        put.list("files", uploads, [](json_fields& field, const auto& file) {
          field.inner(file);
        });
    });
    batch_.add(std::move(message), summary_.messages.found);
    return true;
  }

  /// Returns the seq of the thread's root. The node assigns seqs, so this may
  /// send the pending messages first. If the source lacks the root, the first
  /// reply starts the thread.
  std::optional<std::uint64_t> find_parent(const old_post& post) {
    const auto parent = parents_.find(stable_hash(post.parent_cid));
    if (post.parent_cid.empty() || parent == parents_.end())
      return std::nullopt;
    if (!known_.contains(parent->second)) {
      flush();
      read_history();
    }
    const auto known = known_.find(parent->second);
    return known == known_.end() ? std::nullopt : std::optional{known->second};
  }

  /// Writes mentions, reactions and the pin, which go only on the first part of
  /// a split message.
  void write_extras(json_fields& put, const old_post& post, std::uint64_t key) {
    std::vector<std::string> mentions;
    for (const auto& mention : post.mentions)
      if (const auto* imported = users_.find(mention);
          imported && mentions.size() < limits::mentions_max)
        mentions.push_back(imported->user);
    if (!mentions.empty())
      put("mentions", mentions);
    if (const auto reactions = collect_reactions(post); !reactions.empty())
      put.list("reactions", std::vector(reactions.begin(), reactions.end()),
               [](json_fields& field, const auto& row) {
                 field("reaction", row.first);
                 field("users", row.second);
               });
    if (post.is_pinned && pins_.size() < limits::pins_max) {
      pins_.insert(key);
      put("pinned", true);
    } else if (post.is_pinned) {
      ++summary_.extras_left_out["pins beyond the limit of a conversation"];
    }
  }

  /// Groups the users by emoji. A custom emoji keeps its code: `:parrot:`.
  std::map<std::string, std::vector<std::string>>
  collect_reactions(const old_post& post) {
    std::map<std::string, std::vector<std::string>> users;
    std::size_t count = 0;
    for (const auto& [code, key] : post.reactions) {
      const auto* imported = users_.find(key);
      const auto emoji = make_label(net::replace_emoji_codes(':' + code + ':'),
                                    limits::reaction_bytes_max);
      const bool has_room
        = count < limits::reaction_users_max
          && (users.size() < limits::reactions_max || users.contains(emoji));
      if (imported == nullptr) {
        ++summary_.extras_left_out["reactions from unknown users"];
      } else if (!has_room) {
        ++summary_.extras_left_out["reactions beyond the limits of a message"];
      } else {
        users[emoji].push_back(imported->user);
        ++count;
      }
    }
    return users;
  }

  node_commands& node_;
  const user_mapping& users_;
  const file_opener& open_file_;
  bool skips_rejected_files_;
  import_summary& summary_;
  std::string conv_;
  std::string failure_;
  std::string skip_new_reason_;
  /// The seq of each message on the node up to `read_through_`, by the hash of
  /// its author and idempotency key (`key_of`).
  std::unordered_map<std::uint64_t, std::uint64_t> known_;
  std::uint64_t read_through_ = 0;
  /// Maps a message's hashed ID in the export to its key in `known_`. Used to
  /// find a reply's thread root.
  std::unordered_map<std::uint64_t, std::uint64_t> parents_;
  std::unordered_set<std::uint64_t> pins_; // pinned messages, by `key_of`
  /// Detects duplicates in the source: the content hash of each message read so
  /// far, by author and idempotency key (`key_of`).
  std::unordered_map<std::uint64_t, std::uint64_t> seen_;
  message_batch batch_;
};

// -- conversations ------------------------------------------------------------

class import_run {
public:
  import_run(chat_export& from, const node_api& api,
             const std::function<void()>& show)
    : from_(from), show_(show), node_(api, summary_.rejected),
      names_teams_(from.has_several_teams()) {}

  import_summary work(const std::set<std::string>& existing_users) {
    summary_.unreadable = from_.unreadable;
    auto& users = summary_.users;
    users.left_out = from_.users_left_out;
    users.found = from_.users.all().size() + users.count_left_out();
    stop_for_foreign_groups();
    account_import{node_, existing_users, summary_}.run(from_.users.all());
    summary_.unmatched_users = existing_users;
    for (const auto& imported : from_.users.all())
      summary_.unmatched_users.erase(imported.user);
    summary_.rooms.found = from_.rooms.size();
    for (std::size_t room = 0; room < from_.rooms.size(); ++room)
      import_room(room);
    add_extras(from_.extras_left_out);
    summary_.changed_ids = from_.changed_ids;
    return summary_;
  }

private:
  /// Aborts if a room's ID belongs to a group that no import created. Merging
  /// them would expose each one's messages to the other's members.
  void stop_for_foreign_groups() {
    std::vector<std::string> groups;
    std::vector<std::string> commands;
    for (const auto& room : from_.rooms)
      if (auto plan = plan_room(room, from_, names_teams_);
          !plan.is_direct && room.kind != room_kind::unlisted) {
        commands.push_back(json_of([&](json_fields& put) {
          put("op", "conv.info");
          put("conv", plan.conv);
        }));
        groups.push_back(std::move(plan.conv));
      }
    const auto responses = node_.ask_all(commands);
    std::string foreign;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto& response = responses[i];
      if (response.error("code") == "conv_not_found")
        continue;
      known_groups_.insert(groups[i]);
      if (response.ok()["group_dm"].is_true())
        known_group_dms_.insert(groups[i]);
      if (response.ok()["open"].is_true())
        known_open_groups_.insert(groups[i]);
      if (!response.ok()["data"]["imported"].is_true())
        foreign += "  " + groups[i] + '\n';
    }
    if (!foreign.empty())
      throw std::runtime_error{
        "nothing was imported, because these groups already exist and were not "
        "created by an import:\n"
        + foreign
        + "If they are the same rooms, add \"imported\": true to their "
          "`data`."};
  }

  /// Imports one conversation. Reads its messages even if they cannot be
  /// imported, so that the summary counts them.
  void import_room(std::size_t position) {
    const auto& room = from_.rooms[position];
    auto plan = plan_room(room, from_, names_teams_);
    if (known_groups_.contains(plan.conv)) {
      plan.is_group_dm = known_group_dms_.contains(plan.conv);
      leave_out_banned(plan);
      leave_out_demoted(plan);
    }
    message_import messages{node_, from_, summary_, plan.conv};
    if (!plan.is_open && known_groups_.contains(plan.conv))
      check_private_members(plan, messages);
    if (!plan.is_open && known_open_groups_.contains(plan.conv))
      ++summary_
          .changes["public groups that were made private, as in the source"];
    const bool exists
      = room.kind != room_kind::unlisted && create_conversation(plan, messages);
    if (!exists) {
      const auto* reason = room.kind == room_kind::unlisted
                             ? "no member list in the source"
                             : reasons::rejected;
      ++summary_.rooms.left_out[reason];
      messages.give_up(reason);
      if (room.kind == room_kind::unlisted)
        summary_.unreadable.add("the members of " + room.name);
    }
    const auto found_before = summary_.messages.found;
    from_.read(position, [&](old_record record) {
      messages.add(std::move(record));
      show_();
    });
    messages.flush();
    if (exists && !plan.is_direct)
      finish_group(plan, summary_.messages.found > found_before);
    show_();
  }

  /// Skips a private group's new messages if it has a member who cannot read
  /// them in the source, such as one removed there since the last import.
  /// Adds no members then, because the group may come from another source.
  void check_private_members(room_plan& plan, message_import& messages) const {
    std::set absent(plan.members.begin(), plan.members.end());
    std::string extra;
    const auto check = [&](json_view member) {
      if (const auto user = member["user"].text(); absent.erase(user) == 0)
        extra = user;
    };
    read_all_rows(node_.api(), make_op("conv.members").set("conv", plan.conv),
                  "members", check);
    if (extra.empty())
      return;
    const auto reason = " of the private group " + plan.conv
                        + " (remove the members that the source lacks, such as "
                        + extra + ", and import again)";
    messages.skip_new("new messages" + reason);
    plan.members_left_out["new members" + reason] = absent.size();
    for (auto* users : {&plan.members, &plan.owners})
      std::erase_if(*users, [&](auto& user) { return absent.contains(user); });
  }

  /// Removes banned users from the planned members, because adding them would
  /// lift their bans.
  void leave_out_banned(room_plan& plan) const {
    const auto leave_out = [&](json_view ban) {
      const auto user = ban["user"].text();
      std::erase(plan.owners, user);
      if (std::erase(plan.members, user) != 0)
        ++plan.members_left_out["memberships of banned users"];
    };
    read_all_rows(node_.api(), make_op("conv.bans").set("conv", plan.conv),
                  "bans", leave_out);
  }

  void leave_out_demoted(room_plan& plan) {
    roles_by_user wanted;
    for (const auto& user : plan.owners)
      wanted[user] = "owner";
    const auto read_changes = [&] {
      return group_changes{node_.api(), plan.conv};
    };
    plan.owners
      = users_with("owner", find_roles_to_set(node_.api(), plan.conv, wanted,
                                              read_changes, summary_));
  }

  /// Returns whether the conversation exists, even if it lacks some members.
  bool create_conversation(const room_plan& plan, message_import& messages) {
    const auto response = put_conversation(plan, 0);
    if (!node_.is_done(response, plan.conv))
      return false;
    // A user may already have started this direct conversation in Caucus.
    const bool is_new = response.ok()["created"].is_true();
    ++(is_new ? summary_.rooms.added : summary_.rooms.known);
    if (is_new && is_recreated(node_.api(), plan.conv))
      summary_.recreated.add(plan.conv);
    if (!is_new || plan.is_direct)
      messages.read_history();
    for (auto first = members_at_once; first < plan.members.size();
         first += members_at_once)
      node_.is_done(put_conversation(plan, first), "members of " + plan.conv);
    if (is_new && plan.is_archived)
      move_to_archive(plan);
    return true;
  }

  /// Takes the group out of each member's main list.
  void move_to_archive(const room_plan& plan) {
    ++summary_.changes
        ["archived channels, which are read-only and in the Archive folder"];
    std::vector<std::string> commands;
    for (const auto& user : plan.members)
      commands.push_back(json_of([&](json_fields& put) {
        put("op", "conv.move");
        put("as", user);
        put("conv", plan.conv);
        put("folder", "archive");
      }));
    for (const auto& response : node_.ask_all(commands))
      node_.is_done(response, "the folder of " + plan.conv);
  }

  node_response put_conversation(const room_plan& plan, std::size_t first) {
    return node_.ask([&](json_fields& put) {
      put("op", "conv.put");
      put("conv", plan.conv);
      if (plan.is_direct)
        return;
      const bool is_new = !known_groups_.contains(plan.conv);
      if (plan.is_group_dm && !is_new) // it cannot gain members
        return;
      const auto rest = std::span{plan.members}.subspan(first);
      put("members", rest.first(std::min(rest.size(), members_at_once)));
      if (is_new || !plan.is_open) // an admin may have made it private
        put("open", plan.is_open);
      if (is_new) {
        // Opens nothing by itself, but lets the group's owners do so later.
        put("public", !plan.is_group_dm);
        put("data", raw_json{imported_data});
        put("group_dm", plan.is_group_dm);
        put("team", true);
      }
      if (is_new && plan.is_archived)
        put("read_only", "all");
      if (!plan.title.empty() && !plan.is_group_dm)
        put("title", plan.title);
      if (!plan.topic.empty())
        put("topic", plan.topic);
    });
  }

  /// Assigns the group's owners. Call this after importing the messages, so
  /// that the resulting system messages do not shift their sequence numbers.
  void finish_group(const room_plan& plan, bool has_messages) {
    add_extras(plan.members_left_out);
    if (plan.members.empty() && has_messages
        && !known_groups_.contains(plan.conv))
      summary_.without_members.add(plan.conv + ' ' + plan.title);
    if (plan.has_unlisted_authors && !plan.is_open)
      (from_.adds_authors ? summary_.inferred : summary_.without_authors)
        .add(plan.conv + ' ' + plan.title);
    if (plan.owners.empty())
      return;
    const auto response = node_.ask([&](json_fields& put) {
      put("op", "conv.update");
      put("conv", plan.conv);
      put("members", plan.owners);
      put("role", "owner");
    });
    node_.is_done(response, "the owners of " + plan.conv);
  }

  void add_extras(const reason_counts& counts) {
    for (const auto& [reason, count] : counts)
      summary_.extras_left_out[reason] += count;
  }

  chat_export& from_;
  const std::function<void()>& show_;
  import_summary summary_;
  node_commands node_;
  bool names_teams_;
  std::set<std::string> known_groups_;    // from an earlier run
  std::set<std::string> known_group_dms_; // a subset of `known_groups_`
  std::set<std::string> known_open_groups_;
};

} // namespace

import_summary import_history(chat_export& from,
                              const std::set<std::string>& existing_users,
                              const node_api& api,
                              const std::function<void()>& show) {
  return import_run{from, api, show}.work(existing_users);
}

} // namespace caucus::cli
