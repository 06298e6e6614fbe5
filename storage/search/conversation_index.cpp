// The index detects removed text from the conversation's log and `first_seq`.
// A command that changes a message's searchable text must therefore append an
// edit or a deletion to that log.
#include "storage/search/conversation_index.hpp"

#include "model/limits/search.hpp"
#include "model/snowflake.hpp"
#include "storage/search/pattern.hpp"

namespace caucus::search {

namespace {

constexpr std::size_t entries_per_read = 128;
constexpr std::size_t short_message_bytes = 128;
constexpr std::size_t short_message_terms = 16;
/// A segment of this weight fills about one page, so a smaller segment costs as
/// much to write.
constexpr std::size_t small_segment_weight = 16;

/// Segment sizes fall geometrically towards the newest message. A message is
/// therefore merged only a few times, and recent text is cheap to purge.
bool should_merge(const segment_info& older, const segment_info& newer) {
  return older.seqs.last == newer.seqs.after
         && older.weight <= std::max(2 * newer.weight, small_segment_weight)
         && older.weight + newer.weight <= limits::index_segment_messages;
}

} // namespace

conversation_index::conversation_index(storage::state_store& store,
                                       index_file& file, conv_id conv,
                                       std::size_t& budget)
  : store_(store), file_(file), conv_(std::move(conv)), budget_(budget),
    row_(store.conversation(conv_)),
    expired_(row_ ? previous_seq(row_->first_seq) : message_seq{UINT64_MAX}),
    segments_(file.segments_of(conv_)) {}

bool conversation_index::update() {
  if (!mark_stale_segments())
    return false;
  bool has_rebuilt = false;
  for (const auto& segment : segments_)
    if (segment.has_unlisted_deletions
        || file_.edits_in(conv_, segment).size()
               * limits::index_messages_per_edit
             > segment.weight) {
      if (budget_ == 0)
        return false;
      rebuild(segment);
      has_rebuilt = true;
    }
  if (has_rebuilt)
    segments_ = file_.segments_of(conv_);
  return !row_ || fill_gaps();
}

bool conversation_index::purge(message_seq& done) {
  if (budget_ == 0 || !mark_stale_segments())
    return false;
  for (const auto& segment : segments_)
    if (segment.is_stale && segment.seqs.last > done) {
      if (budget_ == 0)
        return false;
      rebuild(segment);
      done = segment.seqs.last;
    }
  if (!row_ && file_.segments_of(conv_).empty())
    file_.erase_watermark(conv_);
  return true;
}

bool conversation_index::mark_stale_segments() {
  for (auto& segment : segments_)
    if (segment.seqs.after < expired_ && !segment.is_stale) {
      if (budget_ == 0)
        return false;
      file_.mark_stale(conv_, segment);
    }
  if (!row_)
    return true;
  auto through = file_.watermark_of(conv_);
  if (!is_in_log(through))
    file_.fail("the search index does not match the database");
  while (through.seq < row_->head && budget_ > 0) {
    const auto changes
      = segments_.empty()
          ? std::vector<conv_entry>{}
          : store_.changes(conv_, through.seq, next_seq(row_->head),
                           entries_per_read);
    for (const auto& change : changes)
      note_change(change);
    spend(changes.size());
    through.seq
      = changes.size() < entries_per_read ? row_->head : changes.back().seq;
    const auto entry = store_.entry(*row_, through.seq);
    through.id = entry ? entry->id : message_id{};
    file_.set_watermark(conv_, through);
  }
  return through.seq >= row_->head;
}

void conversation_index::note_change(const conv_entry& change) {
  if (change.as<edit_entry>() == nullptr
      && change.as<deletion_entry>() == nullptr)
    return;
  const auto target = *change.target();
  const auto segment
    = std::ranges::partition_point(segments_, [&](const segment_info& each) {
        return each.seqs.last < target;
      });
  if (segment == segments_.end() || target <= segment->seqs.after)
    return;
  file_.mark_stale(conv_, *segment);
  // A deleted message too becomes a candidate for every search. Otherwise the
  // cost and the cursor of a search would show whether it had the word.
  file_.add_edit(conv_, target);
}

/// False if the database has been replaced by an older copy.
bool conversation_index::is_in_log(watermark through) const {
  if (through.id == message_id{} || through.id == row_->last_id)
    return through.seq <= row_->head;
  const auto entry = store_.entry(*row_, through.seq);
  return entry ? entry->id == through.id : through.seq <= row_->head;
}

bool conversation_index::fill_gaps() {
  std::vector<segment_info> before;
  for (auto next = segments_.begin();;) {
    const seq_range gap{
      before.empty() ? expired_ : std::max(expired_, before.back().seqs.last),
      next == segments_.end() ? row_->head : next->seqs.after};
    if (gap.after < gap.last) {
      if (budget_ == 0)
        return false;
      append_segment(before, gap);
    } else if (next == segments_.end()) {
      return true;
    } else {
      before.push_back(*next++);
    }
  }
}

void conversation_index::append_segment(std::vector<segment_info>& before,
                                        seq_range gap) {
  segment_builder content;
  auto segment = read_messages(gap, content);
  if (segment.weight == 0 && !before.empty()
      && before.back().seqs.last == gap.after)
    return file_.extend(conv_, before.back(), gap.last);
  for (; !before.empty() && should_merge(before.back(), segment);
       before.pop_back()) {
    const auto& older = before.back();
    content.add(file_.read(older));
    file_.erase(conv_, older);
    segment.seqs.after = older.seqs.after;
    segment.weight += older.weight;
    segment.is_stale |= older.is_stale;
    spend(static_cast<std::size_t>(older.block_count) - 1);
  }
  before.push_back(file_.add(conv_, segment, std::move(content)));
}

void conversation_index::rebuild(const segment_info& stale) {
  file_.erase(conv_, stale);
  file_.erase_edits(conv_, stale.seqs);
  spend(static_cast<std::size_t>(stale.block_count));
  auto after = std::max(stale.seqs.after, expired_);
  const auto last = stale.seqs.last;
  const auto build_up_to = [&](message_seq end) {
    if (after >= end)
      return;
    segment_builder content;
    const auto segment = read_messages({after, end}, content);
    after = file_.add(conv_, segment, std::move(content)).seqs.last;
  };
  // Retention makes the oldest segment stale before every purge. Repeated
  // halving shrinks that segment to the amount that expires between purges.
  if (after > stale.seqs.after && stale.weight > 2 * small_segment_weight)
    build_up_to(message_seq{after.value() / 2 + last.value() / 2});
  build_up_to(last);
}

segment_info conversation_index::read_messages(seq_range seqs,
                                               segment_builder& content) {
  segment_info segment{.seqs = {seqs.after, seqs.after}};
  auto& last = segment.seqs.last;
  const auto is_full
    = [&] { return segment.weight >= limits::index_segment_messages; };
  while (last < seqs.last && !is_full()) {
    const auto entries = store_.messages(conv_, last, next_seq(seqs.last),
                                         entries_per_read, false);
    for (auto i = entries.begin(); i != entries.end() && !is_full(); ++i) {
      last = i->seq;
      ++segment.weight;
      if (const auto* message = i->as<message_entry>()) {
        auto terms = terms_of(*i);
        segment.weight += std::max(message->body.size() / short_message_bytes,
                                   terms.size() / short_message_terms);
        content.add({snowflake::display_time(i->id, i->ts), last},
                    std::move(terms));
      }
    }
    if (entries.size() < entries_per_read && !is_full())
      last = seqs.last;
  }
  spend(segment.weight);
  return segment;
}

} // namespace caucus::search
