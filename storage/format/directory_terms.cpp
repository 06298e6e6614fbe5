// Makes the terms of the directory. They are on disk, so they never change.
#include "storage/format/directory_terms.hpp"

#include "model/conv_rules.hpp"
#include "model/limits/directory.hpp"
#include "support/folding.hpp"

#include <set>
#include <span>

namespace caucus::storage {

namespace {

// No folded word has one of these characters.
constexpr auto prefix_of_all = " ";
constexpr auto prefix_of_none = "!";

std::string join_term(std::span<const std::string> words) {
  std::string term;
  for (const auto& word : words)
    term.append(term.empty() ? "" : " ").append(word);
  return term.substr(0, limits::directory_term_bytes_max);
}

} // namespace

listing_row listing_of(const user_row& user) {
  const bool is_shown
    = !user.disabled && user.role != user_role::service && !user.restricted;
  return {is_shown ? directory_section::people : directory_section::other_users,
          user.name};
}

listing_row listing_of(const conversation_row& group) {
  // Whoever joins a deserted group owns it, with all its messages.
  const bool is_shown
    = group.listed && may_be_joined(group) && group.member_count > 0;
  return {is_shown ? directory_section::open_groups
                   : directory_section::other_groups,
          group.title};
}

std::vector<std::string> directory_positions(std::string_view id,
                                             const listing_row& listing) {
  const auto words = fold_words(listing.name);
  std::set<std::string> terms{prefix_of_all + join_term(words)};
  for (std::size_t i = 0;
       i < std::min(words.size(), limits::directory_words_max); ++i)
    terms.insert(join_term(std::span{words}.subspan(i)));
  if (valid_user_id(id))
    terms.insert(join_term(fold_words(id)));
  std::vector<std::string> positions;
  for (const auto& term : terms)
    positions.push_back((term + '\0').append(id));
  return positions;
}

std::string directory_prefix(std::string_view text) {
  if (text.find_first_not_of(' ') == text.npos)
    return prefix_of_all;
  const auto words = fold_words(text);
  return words.empty() ? prefix_of_none : join_term(words);
}

std::string first_match(std::string_view id, const listing_row& listing,
                        std::string_view prefix) {
  for (const auto& position : directory_positions(id, listing))
    if (position.starts_with(prefix))
      return position;
  return {};
}

std::string id_at(std::string_view position) {
  return std::string{position.substr(position.rfind('\0') + 1)};
}

} // namespace caucus::storage
