// The commands for followed threads, and their responses (decision 0114).
#pragma once

#include "model/conversations/entry.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

struct thread_follow {
  static constexpr unsigned wire_id = 187;
  static constexpr version_number added_in = 4;

  conv_id conv;
  message_seq thread;

  static constexpr declaration declared{.name = "thread.follow",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::signals,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using response = struct done;

  void describe(auto& d) {
    d.about(
      "Follows a thread, so that later replies are unread for the caller.");
    d.method("followThread(conv, thread)");
    d.required("conv", conv);
    d.required("thread", thread, "The seq of the thread's root message.");
    d.error(errc::message_not_found,
            "The message does not exist, or is a reply.");
    d.error(errc::too_large, "The thread has too many followers.");
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 2 * row_bytes}; }
};

struct thread_unfollow {
  static constexpr unsigned wire_id = 188;
  static constexpr version_number added_in = 4;

  conv_id conv;
  message_seq thread;

  static constexpr declaration declared{.name = "thread.unfollow",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::signals,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using response = struct done;

  void describe(auto& d) {
    d.about("Unfollows a thread, and clears its unread replies.",
            "The caller follows the thread again after replying in it, or "
            "after being mentioned by name.");
    d.method("unfollowThread(conv, thread)");
    d.required("conv", conv);
    d.required("thread", thread, "The seq of the thread's root message.");
    d.error(errc::message_not_found,
            "The message does not exist, or is a reply.");
  }

  void named_rights(auto&) const {}

  /// Exempt from the daily write quota. It can store the thread's list of
  /// followers, but only once per thread.
  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct thread_info {
  static constexpr unsigned wire_id = 189;
  static constexpr version_number added_in = 4;

  conv_id conv;
  message_seq thread;

  static constexpr declaration declared{.name = "thread.info",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct thread_status;

  void describe(auto& d) {
    d.about("Returns whether the caller follows a thread, and the read "
            "position in it.");
    d.method("getThread(conv, thread)");
    d.required("conv", conv);
    d.required("thread", thread, "The seq of the thread's root message.");
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct thread_list {
  static constexpr unsigned wire_id = 190;
  static constexpr version_number added_in = 4;

  std::string before{}; // the previous page's `next`, or empty
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "thread.list",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct thread_page;

  void describe(auto& d) {
    d.about("Lists the caller's followed threads in all conversations.");
    d.method("listThreads()");
    d.optional("before", before, api::list_after);
    d.optional("limit", limit, api::limit,
               "The maximum number of results per page. Defaults to 20.");
    d.error(errc::too_large, "The earlier pages have covered the maximum "
                             "number of conversations.");
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {4}; }
};

using thread_ops
  = type_list<thread_follow, thread_unfollow, thread_info, thread_list>;

struct thread_status {
  static constexpr unsigned wire_id = 189;
  static constexpr version_number added_in = 4;

  conv_id conv{};
  message_seq thread{};
  bool is_following = false;
  message_seq read{};
  std::uint64_t unread = 0;
  bool has_mention = false;

  void describe(auto& d) const {
    d.object("Thread", "The caller's state in a thread.");
    d.required("conv", conv);
    d.required("thread", thread, "The seq of the thread's root message.");
    d.required("following", is_following);
    d.required("read", read, api::head,
               "The caller's read position in the thread.");
    d.required("unread", unread, "The number of unread replies.");
    d.optional(
      "mention", has_mention,
      "True if one of the thread's `unread_replies` mentions the caller.");
  }
};

struct listed_thread {
  thread_status status{};
  std::optional<conv_entry> root{};
  std::optional<conv_entry> last{};

  void describe(auto& d) const {
    d.object("ListedThread", "A thread in the response to `thread.list`.");
    d.include(status);
    d.entries_of(status.conv);
    d.optional("root", root,
               "The root message. Omitted if it has expired or is hidden from "
               "the caller.");
    d.optional("last", last, "The newest reply.");
  }
};

struct thread_page {
  static constexpr unsigned wire_id = 190;
  static constexpr version_number added_in = 4;

  std::vector<listed_thread> threads{};
  std::string next{};

  void describe(auto& d) const {
    d.object("ThreadPage", "The response to `thread.list`.");
    d.required("threads", threads, api::rows,
               "Unread threads first, and then by latest activity.");
    d.optional("next", next,
               "The cursor for the next page, to pass as `before`. Omitted on "
               "the last page.");
  }
};

} // namespace caucus::frame
