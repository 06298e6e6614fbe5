// Commands for message buttons: clicking a button, and listing a poll's votes.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

#include <string>
#include <vector>

namespace caucus::frame {

struct msg_act {
  static constexpr unsigned wire_id = 180;
  static constexpr version_number added_in = 3;

  conv_id conv;
  message_seq seq;
  // The clicked button's id, the idempotency key, and the edit timestamp of the
  // message as the user saw it. See `click_button`.
  std::string action{};
  std::string cid{};
  unix_ms edited_ms = 0;
  message_id target_id{}; // if non-zero, the message must have this id
  // How the user was authenticated, and the API key involved, if any. The
  // connection actor sets these fields; clients cannot.
  std::optional<credential_kind> credential{};
  user_id key{};
  bool by_bot = false; // the key is a member key

  static constexpr std::tuple added_fields{
    added_field{&msg_act::target_id, 4}, added_field{&msg_act::credential, 4},
    added_field{&msg_act::key, 4}, added_field{&msg_act::by_bot, 4}};

  static constexpr declaration declared{.name = "msg.act",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using response = struct entry_made;

  void describe(auto& d) {
    d.about("Clicks a button on a message.",
            "If the message has `once`, it is an approval: only the first "
            "click by any user succeeds. Otherwise it is a poll, and the click "
            "replaces the caller's previous vote. A retry "
            "with the same `cid` returns the original response. A member key "
            "cannot click the buttons of its own messages, and decides only "
            "approvals that name it in `for`.");
    d.method("act(conv, seq, action)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("id", target_id, api::expected_id);
    d.required("action", action, api::clicked_action);
    d.required("cid", cid, api::cid);
    d.optional("edited", edited_ms, api::sent_time,
               "The `edited` timestamp of the message version that the caller "
               "saw. Omit it if that version was unedited.");
    d.error(errc::message_not_found, "The message does not exist.");
    d.error(errc::conflict,
            "The approval was already decided, the message has since been "
            "edited, it is a streamed message whose status is not `done`, or "
            "the `cid` was used for a different request.");
  }

  /// Clicking a button requires no permission, so that even users who may only
  /// send messages can respond to a bot.
  void named_rights(auto&) const {}

  [[nodiscard]] quota_cost cost() const {
    return {1, entry_bytes(conv) + row_bytes + cid.size() + action.size()};
  }
};

struct msg_votes {
  static constexpr unsigned wire_id = 207;
  static constexpr version_number added_in = 4;

  conv_id conv{};
  message_seq seq{};
  std::string action{};
  std::string after{};
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "msg.votes",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct vote_page;

  void describe(auto& d) {
    d.about("Lists the votes in a poll, ordered by user id.",
            "The list is empty unless `seq` refers to a poll that the caller "
            "can read. An imported poll has vote counts, but no voters.");
    d.method("votes(conv, seq)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("action", action, api::text(1, limits::action_id_bytes_max),
               "Returns only the votes for the button with this `id`.");
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

using button_ops = type_list<msg_act, msg_votes>;

struct vote_info {
  user_id user{};
  std::string action{};

  void describe(auto& d) const {
    d.object("Vote", "A user's current vote in a poll.");
    d.required("user", user);
    d.required("action", action, api::clicked_action);
  }
};

struct vote_page {
  static constexpr unsigned wire_id = 207;
  static constexpr version_number added_in = 4;

  std::vector<vote_info> votes{};
  std::string next{};

  void describe(auto& d) const {
    d.object("VotePage", "The response to `msg.votes`.");
    d.required("votes", votes, api::rows);
    d.optional("next", next, api::next);
  }
};

} // namespace caucus::frame
