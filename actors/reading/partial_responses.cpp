// Merges the responses of several nodes.
#include "actors/reading/partial_responses.hpp"

#include "actors/reading/page_budget.hpp"
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"

#include <iterator>
#include <unordered_set>

namespace caucus {

std::vector<user_id>
missing_users(std::vector<user_id> asked,
              const std::vector<std::vector<user_row>>& parts) {
  std::unordered_set<user_id> found;
  for (const auto& part : parts)
    for (const auto& row : part)
      found.insert(row.user);
  std::erase_if(asked, [&](const auto& x) { return found.contains(x); });
  return asked;
}

std::vector<user_id> merge_members(std::vector<std::vector<user_id>> parts,
                                   std::size_t limit) {
  std::vector<user_id> out;
  for (auto& part : parts)
    std::ranges::move(part, std::back_inserter(out));
  out = sorted_unique(std::move(out));
  if (out.size() > limit)
    out.resize(limit);
  return out;
}

std::vector<frame::conv_summary>
merge_summaries(const shares<membership_row>& asked,
                const std::vector<membership_row>& memberships,
                std::vector<std::vector<frame::conv_summary>> parts) {
  std::vector<std::size_t> next(parts.size(), 0);
  std::vector<frame::conv_summary> out;
  page_budget budget;
  for (std::size_t i = 0; i < memberships.size(); ++i) {
    const auto at = asked.part_of[i];
    auto& part = parts[at];
    if (next[at] == part.size()
        || part[next[at]].conv.conv != memberships[i].conv)
      continue; // the node returned no row for this conversation
    auto& row = part[next[at]++];
    if (!budget.take(net::encoded_size(row)))
      break;
    out.push_back(std::move(row));
  }
  return out;
}

sync_rows merge_sync(const shares<membership_row>& asked,
                     const std::vector<membership_row>& memberships,
                     std::vector<sync_rows> parts) {
  std::vector<std::size_t> next(parts.size(), 0);
  sync_rows out;
  for (auto& part : parts) {
    out.work += part.work;
    std::ranges::move(part.applied, std::back_inserter(out.applied));
    std::ranges::move(part.times, std::back_inserter(out.times));
  }
  for (std::size_t i = 0; i < memberships.size(); ++i) {
    auto& part = parts[asked.part_of[i]];
    auto& at = next[asked.part_of[i]];
    if (at == part.rows.size() && part.more) {
      out.more = true;
      break;
    }
    if (at < part.rows.size()
        && part.rows[at].summary.conv.conv == memberships[i].conv)
      out.rows.push_back(std::move(part.rows[at++]));
  }
  return out;
}

} // namespace caucus
