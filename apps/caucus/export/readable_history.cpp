// Narrows a failed page down to the damaged messages, and skips those.
#include "apps/caucus/export/readable_history.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cli {

namespace {

/// The response has no `ok` if the server has failed.
node_response read_history_page(const node_api& node, const std::string& conv,
                                std::uint64_t after, std::size_t limit) {
  return call_node(node,
                   make_op("msg.history")
                     .set("conv", conv)
                     .set("after", after)
                     .set("limit", limit)
                     .set("linearizable", true),
                   "internal");
}

/// Returns the first seq above `failed` after which the history is readable, or
/// `last`. Needs few requests, even if a whole database file is unreadable.
std::uint64_t find_end_of_damage(const node_api& node, const std::string& conv,
                                 std::uint64_t failed, std::uint64_t last) {
  const auto is_readable = [&](std::uint64_t after) {
    return after >= last
           || !read_history_page(node, conv, after, 1).ok().is_null();
  };
  std::uint64_t step = 1;
  for (; !is_readable(failed + step); step *= 2)
    failed += step;
  auto readable = failed + step;
  while (readable - failed > 1) {
    const auto middle = failed + (readable - failed) / 2;
    (is_readable(middle) ? readable : failed) = middle;
  }
  return readable;
}

} // namespace

void read_readable_messages(
  const node_api& node, const std::string& conv, const row_sink& take,
  const std::function<void(const std::string&)>& on_loss) {
  std::uint64_t after = 0;
  std::size_t limit = limits::history_page_max;
  for (bool has_more = true; has_more;) {
    const auto response = read_history_page(node, conv, after, limit);
    if (const auto page = response.ok(); !page.is_null()) {
      for (const auto entry : page["messages"])
        if (entry["ev"].is_null())
          take(entry);
      after = page["to_seq"].number().value_or(0);
      has_more = page["more"].is_true();
      limit = std::min<std::size_t>(2 * limit, limits::history_page_max);
    } else if (limit > 1) {
      limit = 1;
    } else {
      const auto info = call_node(node, make_op("conv.info").set("conv", conv));
      const auto last = info.ok()["head"].number().value_or(0);
      const auto end = find_end_of_damage(node, conv, after, last);
      on_loss("seqs " + std::to_string(after + 1) + " to " + std::to_string(end)
              + " of " + conv + ": " + response.error("text"));
      after = end;
      has_more = end < last;
    }
  }
}

} // namespace caucus::cli
