// Limits of what one command may contain and return.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- strings and lists from clients. Beyond: `bad_request`, or as stated ------

inline constexpr std::size_t user_bytes_max = 64;
inline constexpr std::size_t name_bytes_max = 256; // 64 characters of any size
inline constexpr std::size_t password_bytes_min = 8;
inline constexpr std::size_t password_bytes_max = 256;
inline constexpr std::size_t conv_bytes_max = 160;
inline constexpr std::size_t cid_bytes_max = 64;
inline constexpr std::size_t title_bytes_max = 256;
inline constexpr std::size_t device_bytes_max = 64;
inline constexpr std::size_t agent_bytes_max = 128;
inline constexpr std::size_t token_bytes_max = 4096;
inline constexpr std::size_t mentions_max = 50;
/// Enough for every emoji: the longest one, two people who kiss, has 35.
inline constexpr std::size_t reaction_bytes_max = 48;
/// People whom one command adds to a group, removes, or gives a role.
inline constexpr std::size_t people_change_max = 100;
/// Contacts of one user. Beyond: `too_large`.
inline constexpr std::size_t contacts_max = 1000;
/// Users and groups whose presence a session watches. Beyond: `too_large`.
inline constexpr std::size_t watches_max = 100;
inline constexpr std::size_t group_watches_max = 20;
/// Bytes of a message's body. Beyond: `too_large`.
inline constexpr std::size_t body_bytes_max = 16 * 1024;
/// Different reactions on a message, and people who react. Beyond: `too_large`.
inline constexpr std::size_t reactions_max = 20;
inline constexpr std::size_t reaction_users_max = 500;
/// Pinned messages of one conversation. Beyond: `too_large`.
inline constexpr std::size_t pins_max = 50;
/// People in one group. Beyond: `too_many_members`.
inline constexpr changed_limit members_max{5000, 3, 100'000};
/// People whom one command or query lists. Beyond: `too_many_members`.
inline constexpr std::size_t people_list_max = 5000;
/// Members whom a frame names. Beyond: apply gives the group a channel.
inline constexpr changed_limit named_members_max{0, 3, 100};
/// Above this a group is large: no read receipts, and no notices of joins.
inline constexpr std::size_t small_group_members_max = named_members_max.after;
/// Large groups that a new session subscribes to. Only a back end can add a
/// user to so many. Beyond: the session gets the others' entries only by
/// `sync`.
inline constexpr std::size_t subscribed_groups_max = 20'000;
/// Users whose membership a relay checks with one read. Beyond: another read.
inline constexpr std::size_t roster_read_max = 512;
/// Conversations in the `since` of one `sync`.
inline constexpr std::size_t since_max = 1000;

// -- pages: a larger `limit` is lowered to these values -----------------------

inline constexpr std::size_t history_page_max = 100;
inline constexpr std::size_t history_page_default = 50;
inline constexpr std::size_t list_page_max = 100;
/// Bytes of the rows of one page, as JSON. Beyond: the page ends early, but it
/// has at least one row.
inline constexpr std::size_t page_bytes_max = 256 * 1024;
/// Edits, deletions, reactions, pins and clicks that one read catches up over.
/// Beyond: the page ends early.
inline constexpr std::size_t page_changes_max = 1000;
inline constexpr std::size_t sync_messages_max = 500;
inline constexpr std::size_t sync_bytes_max = 512 * 1024;
/// Conversations that one `sync` looks at. Beyond: the page ends, even if it is
/// empty. Only back ends can put a user into so many.
inline constexpr std::size_t sync_conversations_max = 10'000;
/// Rows of the user's list that are read at once, if few of them will be in the
/// answer. A page of `sync` also ends when it has so many in `gone`.
inline constexpr std::size_t sync_step_rows = 500;
/// Slots of a shard's `change_filter`. Conversations that share one cause each
/// other needless reads.
inline constexpr std::size_t change_filter_slots = 2048;
/// Messages that `sync` sends of a conversation that is not in `since`.
inline constexpr std::size_t sync_unknown_messages_max = 50;
/// Pages that wait for one reader. Beyond: `unavailable` for the busiest user.
inline constexpr std::size_t reads_waiting_max = 4096;
/// How long a page waits for its turn. Beyond: `unavailable`, and no read.
inline constexpr auto read_wait_max = 5s;
/// After `unavailable` a client returns after a random time between these two,
/// so that clients that were refused together do not return together.
inline constexpr auto unavailable_wait_min = 500ms;
inline constexpr auto unavailable_wait_max = 1500ms;

} // namespace caucus::limits
