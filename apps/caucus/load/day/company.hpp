// Plans and creates the users and conversations of the `day` scenario.
#pragma once

#include "apps/caucus/load/context.hpp"
#include "apps/caucus/load/day/habits.hpp"

#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

/// A simulated company: a set of users, numbered from 0, who talk only to each
/// other.
struct company {
  struct room {
    std::string conv;
    std::vector<std::size_t> members;
    double share;            // percentage of each member's messages sent here
    std::size_t history;     // messages that exist before the run
    std::size_t online = 0;  // members who connect
    std::uint64_t acked = 0; // the highest acknowledged seq

    [[nodiscard]] bool is_direct() const { return conv.starts_with("d:"); }
  };

  std::string name;
  std::size_t size = 0;
  std::vector<std::size_t> online{}; // the users who connect, in order
  std::vector<room> rooms{};         // only those with an online member

  [[nodiscard]] std::string user_of(std::size_t user) const;
  /// The inverse of `user_of`. Returns `size` for a user outside the company.
  [[nodiscard]] std::size_t index_of_user(std::string_view user) const;
};

/// Divides users into companies. Only the last may be smaller than
/// habits::company_size. The same name always denotes the same company.
[[nodiscard]] std::vector<company> plan_companies(const std::string& prefix,
                                                  const load_options& options);

/// Creates the companies that do not exist yet, using the API key in `--key`.
/// Returns the online users' accounts in order. Throws std::runtime_error if
/// the node rejects a command, or a step takes longer than `setup_max`.
[[nodiscard]] std::vector<account>
create_companies(load_context& run, const std::vector<company>& companies);

[[nodiscard]] std::string random_word(std::mt19937& random);
/// Returns random words with a total length of habits::text_bytes.
[[nodiscard]] std::string random_sentence(std::mt19937& random);

/// Like `make_accounts`, but without passwords, which take long to hash.
[[nodiscard]] std::vector<account>
make_accounts_with_key(load_context& run, const std::string& prefix);

} // namespace caucus::cli
