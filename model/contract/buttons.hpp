// How the buttons of a message look in commands and in entries.
#pragma once

#include "model/contract/schemas.hpp"
#include "model/conversations/buttons.hpp"

#include <concepts>

namespace caucus {

// `Row` is const in answers, and not in commands.

template <class Row>
requires std::same_as<const Row, const button>
void describe(auto& d, Row& row) {
  d.object("Action", "A button of a message.");
  d.required("id", row.id, api::text(1, limits::action_id_bytes_max),
             "Clicks keep it even after the message is deleted.");
  d.required("label", row.label,
             api::line(1, limits::action_label_characters_max));
}

/// The fields that a decision shares with the event of its click.
void describe_click_record(auto& d, auto& click) {
  d.optional("credential", click.credential, api::credential);
  d.optional("key", click.key,
             "The API key or service that sent the deciding click, or created "
             "its token.");
  d.optional("edited", click.edited_ms, api::sent_time,
             "The message's `edited` at the deciding click.");
}

template <class Row>
requires std::same_as<const Row, const button_decision>
void describe(auto& d, Row& row) {
  d.object("Decision", "The click that has won.");
  d.required("by", row.by);
  d.required("action", row.action, api::clicked_action);
  d.required("ts", row.at_ms, api::sent_time);
  describe_click_record(d, row);
  d.optional(
    "body", row.body, api::stored_body,
    "The body that was decided on, if the message was edited afterwards.");
}

/// The fields that the author sets.
void describe_buttons(auto& d, auto& buttons) {
  d.optional("actions", buttons.actions, api::list(1, limits::actions_max),
             "Buttons for `msg.act`. Without `once`, they are a poll.");
  d.optional("once", buttons.is_once, "Only the first click succeeds.");
  d.optional("for", buttons.allowed, api::list(1, limits::action_users_max),
             "Who may click. Absent: every member.");
}

/// The fields that clicks set.
void describe_clicks(auto& d, auto& buttons) {
  d.optional("counts", buttons.counts, api::vote_counts,
             "The votes for each of `actions`. Absent before the first one.");
  d.optional("decided", buttons.decision);
}

/// As members get them.
void describe(auto& d, const button_set& buttons) {
  describe_buttons(d, buttons);
  describe_clicks(d, buttons);
  d.optional("chosen", buttons.chosen, api::clicked_action,
             "The caller's vote. Lists of search results, mentions and reports "
             "leave it out.");
}

/// Checks the buttons that a command has. Empty: it has none.
std::optional<button_set> take_buttons(auto& d, button_set buttons) {
  const auto& actions = buttons.actions;
  d.check(!actions.empty() || buttons == button_set{},
          "`once`, `for`, `counts` and `decided` need `actions`");
  for (std::uint32_t i = 0; i < actions.size(); ++i)
    d.check(buttons.find(actions[i].id) == i, "two actions have the same `id`");
  d.check(buttons.counts.empty()
            || (!buttons.is_once && buttons.counts.size() == actions.size()),
          "`counts` needs a number for each action, and excludes `once`");
  d.check(!buttons.decision
            || (buttons.is_once && buttons.find(buttons.decision->action)),
          "`decided` needs `once`, and one of the actions");
  if (actions.empty())
    return std::nullopt;
  return buttons;
}

} // namespace caucus
