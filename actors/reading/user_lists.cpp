// Implements `conv.list` and `sync` over a user's conversation list.
#include "actors/reading/user_lists.hpp"

#include "actors/reading/scatter_gather.hpp"
#include "actors/services/cursor_stamp.hpp"
#include "actors/services/requests.hpp"
#include "auth/cursor_codec.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "model/limits.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>

namespace caucus {

// -- the sync cursor ----------------------------------------------------------

namespace {

caf::error expired_cursor() {
  return error_with(errc::cursor_expired,
                    "This cursor predates a restore or an upgrade. Discard all "
                    "cached state, and sync again without a cursor.");
}

/// Returns the cluster id, or 0 during startup, before the cluster's metadata
/// is loaded.
cluster_id cluster_of(const list_owner& owner) {
  const auto map = owner.services->settings.map.get();
  return map ? map->cluster : cluster_id{};
}

auth::cursor_codec cursor_codec_of(const list_owner& owner) {
  const auto& services = *owner.services;
  return {*services.token_keys, owner.user, cluster_of(owner), services.now(),
          cursor_stamp(services)};
}

/// Leaves `cursor` unchanged if `text` is empty.
caf::expected<void> parse_cursor(const list_owner& owner,
                                 const std::string& text, sync_cursor& cursor) {
  if (text.empty())
    return {};
  if (cluster_of(owner) == cluster_id{})
    return error_with(errc::unavailable);
  std::string stamp;
  auto why = cursor_codec_of(owner).parse(text, cursor, &stamp);
  if (why == errc::none)
    why = cluster::check_stamp(owner.services->status.rollback, stamp);
  if (why == errc::bad_request)
    return error_with(why, "`cursor` is invalid, or belongs to another user");
  if (why != errc::none)
    return expired_cursor();
  return {};
}

/// Starts a `sync` pass, which may span several pages. Call this before reading
/// the conversation list. No cursor is issued until the cluster id is known.
void begin_round(const list_owner& owner, sync_cursor& cursor) {
  if (cluster_of(owner) == cluster_id{})
    return;
  cursor.begin_round();
  cursor.note_read(sync_cursor::list_slot,
                   owner.services->status.reads.readable(shard_of(owner.user)));
}

/// Advances the cursor for the shards that responded, and holds it back for the
/// others. Returns false if any shard is missing from `rows`.
bool note_response(sync_cursor& cursor, const memberships& asked,
                   const sync_rows& rows) {
  const std::map<shard_id, log_index> applied{rows.applied.begin(),
                                              rows.applied.end()};
  const auto& positions = cursor.positions();
  bool is_whole = true;
  for (const auto& membership : asked) {
    const auto shard = shard_of(membership.conv);
    if (const auto read = applied.find(shard); read != applied.end()) {
      cursor.note_read(shard.value(), read->second);
      continue;
    }
    is_whole = false;
    cursor.hold(shard.value());
    // If the user has just joined this conversation, the next sync must still
    // treat it as new, so also hold back the cursor's position in the user's
    // conversation list. That list is updated asynchronously, so the position
    // in the conversation's shard may already be past the join.
    if (positions[shard.value()] != log_index{}
        && membership.changed_at > positions[sync_cursor::list_slot])
      cursor.hold(sync_cursor::list_slot);
  }
  return is_whole;
}

/// Validates cursor positions beyond the highest Raft log index known here.
/// Either this node is lagging, which a read barrier resolves, or the cursor is
/// forged or the log has lost entries (errc::cursor_expired). Returns false if
/// the barrier fails.
task<bool> confirm_positions(list_owner owner, sync_cursor cursor) {
  for (std::uint16_t slot = 0; slot < sync_cursor::slot_count; ++slot) {
    const auto shard
      = slot == sync_cursor::list_slot ? shard_of(owner.user) : shard_id{slot};
    if (cursor.furthest(slot) <= owner.services->status.reads.known(shard))
      continue;
    const auto barrier = AWAIT_RESULT(
      ask(owner.self, owner.services->actors.router, read_barrier{shard}));
    if (!barrier || barrier->error != errc::none)
      co_return false;
    if (cursor.furthest(slot) > owner.services->status.reads.known(shard))
      co_return expired_cursor();
  }
  co_return true;
}

// -- conv.list ----------------------------------------------------------------

/// The memberships selected for a `conv.list` page, before summaries are read.
struct list_choice {
  memberships chosen{};
  std::map<conv_id, std::string> next{}; // the cursor after each conversation
  bool has_more = false;
  frame::conv_page page{}; // without rows and `next`
  reading work{};
};

task<list_choice> choose_by_id(list_owner owner, frame::conv_list request) {
  const read_memberships query{owner.user, request.after,
                               page_rows(request.limit)};
  list_choice choice;
  choice.chosen = AWAIT(read_own_list(owner, query));
  choice.has_more = choice.chosen.size() == query.limit;
  for (const auto& membership : choice.chosen)
    choice.next[membership.conv] = membership.conv.value();
  co_return choice;
}

/// Selects the `limit` most recently active conversations after the page
/// cursor.
class newest_conversations {
public:
  explicit newest_conversations(std::size_t limit) : limit_(limit) {}

  /// Returns false if `after` is not a valid page cursor.
  bool begin_after(const std::string& after) {
    const auto colon = after.find(':');
    const auto time = parse_number<unix_ms>(after.substr(0, colon));
    if (time && colon != std::string::npos)
      after_.emplace(*time, conv_id{after.substr(colon + 1)});
    return after_ || after.empty();
  }

  void add(std::vector<inbox::keyed_row> rows) {
    const auto key_of = [](const inbox::keyed_row& row) {
      return std::tie(row.first, row.second->conv);
    };
    if (after_)
      std::erase_if(rows, [&](const auto& row) {
        return key_of(row) >= std::tie(after_->first, after_->second);
      });
    if (rows.size() > limit_ + 1) {
      std::ranges::nth_element(
        rows, std::next(rows.begin(), static_cast<std::ptrdiff_t>(limit_)),
        std::greater{}, key_of);
      rows.resize(limit_ + 1);
    }
    for (const auto& [time, membership] : rows)
      kept_.emplace(conv_time{time, membership->conv}, *membership);
    for (; kept_.size() > limit_; has_more_ = true)
      kept_.erase(--kept_.end());
  }

  void finish(list_choice& choice) const {
    choice.has_more = has_more_;
    for (const auto& [time, membership] : kept_) {
      choice.chosen.push_back(membership);
      choice.next[time.second]
        = std::to_string(time.first) + ':' + time.second.value();
    }
  }

private:
  std::size_t limit_;
  std::optional<conv_time> after_;
  std::map<conv_time, membership_row, std::greater<>> kept_;
  bool has_more_ = false;
};

void note_key_reads(const key_reads& reads, sync_cursor& cursor,
                    list_choice& choice) {
  for (const auto& [shard, applied] : reads.applied)
    cursor.note_read(shard.value(), applied);
  for (std::size_t shard = 0; shard < reads.missing.size(); ++shard)
    if (reads.missing[shard])
      cursor.hold(shard);
  choice.page.is_partial |= reads.missing.any();
  choice.work += reads.work;
}

/// There is no stored index by recent activity, because maintaining it would
/// take one write per member per message. Without a cached inbox, each page
/// therefore reads the last message time of all the user's conversations.
task<list_choice> choose_newest(list_owner owner, frame::conv_list request) {
  newest_conversations newest{
    request.wants_large_page()
      ? std::min<std::size_t>(request.limit, limits::important_page_max)
      : page_rows(request.limit)};
  if (!newest.begin_after(request.after))
    co_return error_with(
      errc::bad_request,
      "`after` must be the `next` value from a previous page");
  sync_cursor cursor;
  if (request.after.empty())
    begin_round(owner, cursor);
  list_choice choice;
  const auto order
    = request.only_important ? inbox_order::important : inbox_order::recent;
  const auto cached = AWAIT(open_inbox(owner));
  const key_sink sink = [&newest](auto rows) { newest.add(std::move(rows)); };
  const auto reads = AWAIT(scan_keys(owner, cached, order, sink));
  note_key_reads(reads, cursor, choice);
  newest.finish(choice);
  cursor.end_round();
  choice.page.cursor = cursor_codec_of(owner).to_text(cursor);
  co_return choice;
}

/// Removes the memberships up to and including that of `conv`.
void drop_through(memberships& list, const conv_id& conv) {
  const auto last = std::ranges::find(list, conv, &membership_row::conv);
  list.erase(list.begin(), last == list.end() ? last : std::next(last));
}

task<frame::reply> list_left(list_owner owner, frame::conv_list request) {
  const read_memberships query{.user = owner.user,
                               .after = request.after,
                               .limit = page_rows(request.limit),
                               .only_left = true};
  const auto rows = AWAIT(read_own_list(owner, query));
  frame::conv_page page{};
  for (const auto& membership : rows)
    page.left.push_back(membership.conv);
  if (rows.size() == query.limit)
    page.next = rows.back().conv.value();
  const reading work{.messages = rows.size()};
  co_return frame::with_units(std::move(page), work.units());
}

} // namespace

task<frame::reply> list_conversations(list_owner owner,
                                      frame::conv_list request) {
  if (request.only_left)
    co_return AWAIT(list_left(owner, request));
  auto choice
    = AWAIT(request.order == list_order::recent ? choose_newest(owner, request)
                                                : choose_by_id(owner, request));
  read_summaries query{owner.user, choice.chosen, owner.by};
  std::vector<frame::conv_summary> rows;
  // One read returns at most `page_bytes_max`.
  auto reads = request.wants_large_page()
                 ? limits::important_page_bytes_max / limits::page_bytes_max
                 : std::size_t{1};
  for (; reads > 0 && !query.memberships.empty(); --reads) {
    auto part = AWAIT(ask_leaders(owner.self, owner.services->actors, query));
    choice.work.rows += query.memberships.size() * summary_rows;
    if (part.empty())
      break;
    drop_through(query.memberships, part.back().conv.conv);
    std::ranges::move(part, std::back_inserter(rows));
  }
  // If trailing rows did not fit or no longer exist, resume after the last row.
  if (!rows.empty() && rows.back().conv.conv != choice.chosen.back().conv)
    choice.page.next = choice.next[rows.back().conv.conv];
  else if (choice.has_more)
    choice.page.next = choice.next[choice.chosen.back().conv];
  choice.page.conversations = std::move(rows);
  co_return frame::with_units(std::move(choice.page), choice.work.units());
}

// -- sync ---------------------------------------------------------------------

namespace {

/// The state of one `sync` request. Scans the user's memberships in batches
/// until the page is full, then builds the response.
class sync_progress {
public:
  sync_progress(const user_id& user, frame::sync request, sync_cursor cursor)
    : since_(std::move(request.since)), begin_(request.after),
      cursor_(std::move(cursor)),
      step_{user,
            request.after,
            cursor_.has_positions() ? limits::sync_step_rows
                                    : limits::list_page_max,
            {},
            cursor_.positions()[sync_cursor::list_slot]} {}

  [[nodiscard]] const read_memberships& next_step() const { return step_; }

  /// Accepts a batch of memberships, and returns the query for their changes.
  read_sync add(memberships found, const cancel_token& by) {
    at_end_ = found.size() < step_.limit;
    if (!found.empty())
      step_.after = found.back().conv.value();
    work_.messages += found.size(); // charged as a sequential scan
    looked_at_ += found.size();
    read_sync query{step_.user, {}, {}, by};
    if (cursor_.has_positions())
      query.positions = cursor_.positions();
    for (auto& membership : found) {
      if (membership.gone) {
        if (membership.changed_at > step_.left_after)
          gone_.insert(membership.conv);
        continue;
      }
      if (const auto seq = known(membership.conv)) {
        query.since.emplace_back(membership.conv, *seq);
        listed_.push_back(membership.conv);
      }
      membership.peer = membership.adder = {}; // shrinks the request
      query.memberships.push_back(std::move(membership));
    }
    return query;
  }

  /// Accepts the response to `query`. Returns whether to read another batch.
  bool add(const read_sync& query, sync_rows rows) {
    is_partial_ |= !note_response(cursor_, query.memberships, rows);
    work_ += rows.work;
    if (!budget_.add(std::move(rows)) || at_end_)
      return false;
    stops_early_ = looked_at_ >= limits::sync_conversations_max
                   || gone_.size() >= limits::sync_step_rows;
    return !stops_early_;
  }

  void set_partial() { is_partial_ = true; }

  /// Returns the conversations that the client named in its request (`since`),
  /// but that are missing from the user's conversation list.
  [[nodiscard]] std::vector<conv_id> find_unlisted() const {
    std::vector<conv_id> unlisted;
    for (const auto& [conv, seq] : since_)
      if (conv.value() > begin_ && (at_end_ || conv.value() <= step_.after)
          && !std::ranges::binary_search(listed_, conv))
        unlisted.push_back(conv);
    return unlisted;
  }

  /// Adds these conversations to those that the response reports as left.
  void add_left(const memberships& left) {
    for (const auto& membership : left)
      gone_.insert(membership.conv);
  }

  /// Returns the conversations to double-check before they are reported as left
  /// (`gone`). The conversation list lags, so the user may have rejoined.
  /// Cursor-based clients sync at any time, and a false report would make them
  /// discard unsent messages.
  [[nodiscard]] memberships find_unverified() const {
    memberships to_verify;
    if (cursor_.has_positions())
      for (const auto& conv : gone_)
        to_verify.push_back({.conv = conv});
    return to_verify;
  }

  /// Removes the rejoined conversations, `current`, from those reported as left
  /// (`gone`). A later sync returns their rows once the conversation list has
  /// caught up.
  void keep(const std::vector<frame::conv_summary>& current) {
    work_.rows += gone_.size() * summary_rows;
    for (const auto& row : current)
      gone_.erase(row.conv.conv);
  }

  frame::reply finish(const auth::cursor_codec& codec) {
    auto page = budget_.take();
    if (stops_early_) {
      page.more = true;
      page.next = step_.after;
    }
    for (const auto& row : page.conversations)
      if (is_former(row.summary.conv,
                    known(row.summary.conv.conv).value_or(message_seq{})))
        gone_.insert(row.summary.conv.conv);
    page.gone.assign(gone_.begin(), gone_.end());
    if (!page.more)
      cursor_.end_round();
    page.cursor = codec.to_text(cursor_);
    page.is_partial = is_partial_;
    return frame::with_units(std::move(page), work_.units());
  }

private:
  /// Returns the last seq that the client has for `conv`, if the request's
  /// `since` list includes it.
  [[nodiscard]] std::optional<message_seq> known(const conv_id& conv) const {
    const auto i = std::lower_bound(
      since_.begin(), since_.end(), conv,
      [](const auto& one, const conv_id& id) { return one.first < id; });
    return i != since_.end() && i->first == conv ? std::optional{i->second}
                                                 : std::nullopt;
  }

  frame::since_list since_;
  std::string begin_; // the request's `after`
  sync_cursor cursor_;
  read_memberships step_;
  std::set<conv_id> gone_;
  sync_budget budget_;
  std::vector<conv_id> listed_; // sorted `since_` ids that the user is in
  std::size_t looked_at_ = 0;
  bool at_end_ = false;      // all memberships have been read
  bool stops_early_ = false; // a scan limit ended the page before it was full
  bool is_partial_ = false;
  reading work_;
};

/// The conversations that a `sync` must look at, sorted by id, and how far each
/// shard's other conversations are known to be unchanged.
struct sync_candidates {
  memberships rows{};
  change_summaries changes{};
  reading work{};

  /// Returns the rows that `step` would read.
  [[nodiscard]] memberships page(const read_memberships& step) const {
    const auto first = std::ranges::upper_bound(rows, conv_id{step.after}, {},
                                                &membership_row::conv);
    return std::ranges::to<memberships>(std::ranges::subrange{first, rows.end()}
                                        | std::views::take(step.limit));
  }
};

/// Returns nothing if the `sync` must scan the user's whole list.
task<std::optional<sync_candidates>>
find_candidates(list_owner owner, frame::sync request,
                std::vector<log_index> positions) {
  const auto moved
    = AWAIT(read_list_changes(owner, positions[sync_cursor::list_slot]));
  cached_inbox cached;
  if (moved)
    cached = AWAIT(open_inbox(owner));
  const auto list = cached.list;
  if (!list)
    co_return std::optional<sync_candidates>{};
  read_changes query{owner.user, list->positions(), owner.by};
  for (auto& since : query.since)
    since.index = positions[since.shard.value()];
  // The client knows nothing of a shard without a position.
  std::erase_if(query.since,
                [](log_position since) { return since.index == log_index{}; });
  sync_candidates found{.work = cached.work};
  found.changes = AWAIT(ask_leaders(owner.self, owner.services->actors, query));
  std::ranges::set_union(
    *moved,
    list->find_changed(found.changes, request.since, conv_id{request.after}),
    std::back_inserter(found.rows), {}, &membership_row::conv,
    &membership_row::conv);
  co_return std::optional{std::move(found)};
}

/// Completes the list of conversations that the user has left (`gone`), and
/// builds the `sync` response.
task<frame::reply> finish_sync(list_owner owner, sync_progress progress) {
  const read_memberships unlisted{owner.user, {}, 0, progress.find_unlisted()};
  if (!unlisted.left_among.empty()) {
    const auto left = AWAIT(read_own_list(owner, unlisted));
    progress.add_left(left);
  }
  const read_summaries to_verify{owner.user, progress.find_unverified(),
                                 owner.by};
  if (!to_verify.memberships.empty()) {
    const auto current = AWAIT_RESULT(
      ask_leaders(owner.self, owner.services->actors, to_verify));
    if (current) // on failure, trust the conversation list
      progress.keep(*current);
  }
  co_return progress.finish(cursor_codec_of(owner));
}

} // namespace

task<frame::reply> sync_conversations(list_owner owner, frame::sync request) {
  sync_cursor cursor;
  if (const auto parsed = parse_cursor(owner, request.cursor, cursor); !parsed)
    co_return parsed.error();
  const bool is_confirmed = AWAIT(confirm_positions(owner, cursor));
  if (request.after.empty())
    begin_round(owner, cursor);
  std::optional<sync_candidates> candidates;
  if (cursor.has_positions())
    candidates = AWAIT(find_candidates(owner, request, cursor.positions()));
  if (candidates)
    for (const auto& summary : candidates->changes)
      if (summary.shard.value() < limits::shard_count)
        cursor.note_read(summary.shard.value(), summary.applied);
  sync_progress progress{owner.user, std::move(request), std::move(cursor)};
  if (!is_confirmed)
    progress.set_partial();
  for (bool reads_on = true; reads_on;) {
    memberships found;
    if (candidates)
      found = candidates->page(progress.next_step());
    else
      found = AWAIT(read_own_list(owner, progress.next_step()));
    const auto query = progress.add(std::move(found), owner.by);
    sync_rows rows;
    if (!query.memberships.empty())
      rows = AWAIT(ask_leaders(owner.self, owner.services->actors, query));
    reads_on = progress.add(query, std::move(rows));
  }
  auto page = AWAIT(finish_sync(owner, std::move(progress)));
  co_return frame::with_units(std::move(page),
                              candidates ? candidates->work.units() : 0);
}

} // namespace caucus
