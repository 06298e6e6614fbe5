// Maps the seqs that a conversation originally had to those that a replay of
// its Raft log assigns.
#include "storage/repair/seq_offsets.hpp"

#include <algorithm>

namespace caucus::storage {

namespace {

/// More entries than any conversation has.
constexpr std::int64_t unbounded_offset = std::int64_t{1} << 48;

/// A client can send any number as a seq.
std::int64_t signed_seq(message_seq seq) {
  return static_cast<std::int64_t>(
    std::min(seq.value(), std::uint64_t{1} << 62));
}

message_seq unsigned_seq(std::int64_t number) {
  return message_seq{
    static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0))};
}

} // namespace

seq_offsets::seq_offsets(message_seq base, bool is_exact)
  : base_(base),
    is_identity_(is_exact), runs_{{signed_seq(base) + 1,
                                   is_exact ? 0 : -unbounded_offset}} {}

void seq_offsets::note_doubt(message_seq seq) {
  const auto last = runs_.back();
  runs_.push_back({signed_seq(seq) + 1, last.low, last.high + 1, 1});
  is_identity_ = false;
}

std::size_t seq_offsets::find_run(message_seq seq) const {
  const auto next
    = std::ranges::upper_bound(runs_, signed_seq(seq), {}, &run::first);
  return static_cast<std::size_t>(
    std::max<std::ptrdiff_t>(next - runs_.begin() - 1, 0));
}

void seq_offsets::narrow(std::size_t at, std::int64_t low, std::int64_t high) {
  const auto clip = [](run& one, std::int64_t from, std::int64_t to) {
    const bool changes = from > one.low || to < one.high;
    one.low = std::max(one.low, from);
    one.high = std::min(one.high, to);
    return changes;
  };
  clip(runs_[at], low, high);
  for (auto i = at; i > 0; --i)
    if (!clip(runs_[i - 1], runs_[i].low - runs_[i].step, runs_[i].high))
      break;
  for (auto i = at + 1; i < runs_.size(); ++i)
    if (!clip(runs_[i], runs_[i - 1].low, runs_[i - 1].high + runs_[i].step))
      break;
}

bool seq_offsets::note_seq(message_seq seq, message_seq original) {
  const auto at = find_run(seq);
  const auto offset = signed_seq(seq) - signed_seq(original);
  if (offset < runs_[at].low || offset > runs_[at].high)
    return false;
  // If there was doubt about this entry itself, it has existed after all.
  if (at + 1 < runs_.size() && runs_[at + 1].first == signed_seq(seq) + 1
      && runs_[at + 1].low <= offset)
    runs_[at + 1].step = 0;
  narrow(at, offset, offset);
  return true;
}

void seq_offsets::note_head(message_seq head, message_seq original) {
  const auto high = signed_seq(head) - signed_seq(original);
  if (is_identity_ || high < -unbounded_offset)
    return;
  if (high < runs_.back().low) // the replay lacks an entry, at an unknown place
    for (auto& one : runs_)
      one.low = -unbounded_offset;
  else
    narrow(runs_.size() - 1, runs_.back().low, high);
}

seq_offsets::match seq_offsets::find(message_seq original,
                                     message_seq head) const {
  if (original <= base_)
    return {.seqs = {original}, .is_certain = true};
  const auto wanted = signed_seq(original);
  match found{.may_be_lost = wanted + runs_.front().low <= signed_seq(base_)};
  auto last = signed_seq(head);
  for (auto i = find_run(head) + 1; i-- > 0 && last >= wanted + runs_[i].low;) {
    const auto& one = runs_[i];
    // A higher offset after the run proves that its last entry did not exist.
    if (i + 1 < runs_.size() && runs_[i + 1].low > one.high)
      last = std::min(last, runs_[i + 1].first - 2);
    for (auto seq = std::min(last, wanted + one.high);
         seq >= std::max(one.first, wanted + one.low); --seq) {
      found.seqs.push_back(unsigned_seq(seq));
      found.is_certain = one.low == one.high;
    }
    last = one.first - 1;
  }
  found.is_certain &= found.seqs.size() == 1 && !found.may_be_lost;
  return found;
}

message_seq seq_offsets::find_lowest(message_seq original,
                                     message_seq head) const {
  const auto found = find(original, head);
  if (found.may_be_lost)
    return base_;
  return found.seqs.empty() ? head : found.seqs.back();
}

std::pair<message_seq, message_seq>
seq_offsets::find_original(message_seq seq) const {
  if (seq <= base_)
    return {seq, seq};
  const auto& one = runs_[find_run(seq)];
  return {unsigned_seq(signed_seq(seq) - one.high),
          unsigned_seq(signed_seq(seq) - one.low)};
}

std::optional<message_seq> seq_offsets::find_first_moved() const {
  for (const auto& one : runs_)
    if (one.low != 0 || one.high != 0)
      return unsigned_seq(one.first);
  return std::nullopt;
}

} // namespace caucus::storage
