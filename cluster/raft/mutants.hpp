// Mutation testing: deliberate bugs that tests/mutants/ enables to verify that
// the simulator finds them. In production builds, `mutated` is the constant
// `false`.
#pragma once

namespace caucus::replication {

/// The C-Raft workaround or Raft safety rule to break. Workarounds are numbered
/// as in docs/internals/raft_engine.md, section 4.
enum class mutant {
  none,
  g1_whole_messages,
  g2_pre_vote_term,
  g3_untrimmed,
  g4_stale_rejections,
  g5_hasty_changes,
  g5_standby_without_vote,
  g5_standby_candidate,
  g6_no_cap,
  g7_no_fence,
  g8_pre_vote_results,
  g11_old_term_at_start,
  g11_old_term_later,
  g11_leader_votes,
  g11_told_to_lead,
  g12_any_order,
  g13_early_demotion,
  g14_stale_responses,
  g17_long_rollback,
  votes_forgotten,
  terms_forgotten,
  commit_beyond_own_disk,
  commit_of_old_terms, // the bug shown in figure 8 of the Raft paper
};

#ifdef CAUCUS_MUTANTS
inline mutant active_mutant = mutant::none;
inline bool mutated(mutant mutant) noexcept {
  return active_mutant == mutant;
}
#else
constexpr bool mutated(mutant) noexcept {
  return false;
}
#endif

} // namespace caucus::replication
