// Maps the seqs that a conversation originally had to those that a replay of
// its Raft log assigns.
#pragma once

#include "model/ids.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace caucus::storage {

/// The Raft log does not say whether a command succeeded. If that depended on a
/// lost row, the replay adds an entry in any case, so each later seq may be one
/// higher than it was. This class keeps the possible offsets (replayed seq
/// minus original seq), and narrows them with what later commands reveal.
class seq_offsets {
public:
  /// The entries up to `base` keep their seqs. Unless `is_exact`, any number of
  /// lost entries may have followed them.
  seq_offsets(message_seq base, bool is_exact);

  /// The newest entry, `seq`, may not have existed originally.
  void note_doubt(message_seq seq);
  /// The entry at `seq` originally had the seq `original`. Returns false, and
  /// changes nothing, if that is impossible.
  bool note_seq(message_seq seq, message_seq original);
  /// The original conversation had reached at least `original` at the point
  /// where the replay is now, with `head` as its newest entry.
  void note_head(message_seq head, message_seq original);

  struct match {
    std::vector<message_seq> seqs{}; // the candidates, in descending order
    bool may_be_lost = false;        // it may be a lost entry after `base`
    bool is_certain = false;         // it is the only item of `seqs`
  };
  /// Finds the entry up to `head` that had the seq `original`.
  [[nodiscard]] match find(message_seq original, message_seq head) const;
  /// The lowest seq that can correspond to the position `original`.
  [[nodiscard]] message_seq find_lowest(message_seq original,
                                        message_seq head) const;
  /// The lowest and highest seq that the entry at `seq` may have had.
  [[nodiscard]] std::pair<message_seq, message_seq>
  find_original(message_seq seq) const;
  /// The first entry that may have had another seq.
  [[nodiscard]] std::optional<message_seq> find_first_moved() const;

  [[nodiscard]] message_seq base() const { return base_; }
  /// Whether there has never been any doubt.
  [[nodiscard]] bool is_identity() const { return is_identity_; }

private:
  /// Consecutive entries with the same offset.
  struct run {
    std::int64_t first = 0;
    std::int64_t low = 0; // the bounds of the offset
    std::int64_t high = 0;
    std::int64_t step = 0; // how much it may exceed the previous run's offset
  };

  [[nodiscard]] std::size_t find_run(message_seq seq) const;
  void narrow(std::size_t at, std::int64_t low, std::int64_t high);

  message_seq base_;
  bool is_identity_;
  std::vector<run> runs_;
};

} // namespace caucus::storage
