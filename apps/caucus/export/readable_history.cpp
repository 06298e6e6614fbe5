// Narrows a failed page down to the damaged messages, and skips those.
#include "apps/caucus/export/readable_history.hpp"

#include "apps/caucus/export/read_ahead.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace caucus::cli {

namespace {

json_object make_history_read(const std::string& conv, std::uint64_t after,
                              std::size_t limit = limits::history_page_max) {
  return make_op("msg.history")
    .set("conv", conv)
    .set("after", after)
    .set("limit", limit)
    .set("linearizable", true);
}

/// The response has no `ok` if the server has failed.
node_response read_history_page(const node_api& node, const std::string& conv,
                                std::uint64_t after, std::size_t limit) {
  return call_node(node, make_history_read(conv, after, limit), "internal");
}

std::uint64_t read_head(const node_api& node, const std::string& conv) {
  const auto info = call_node(node, make_op("conv.info").set("conv", conv));
  return info.ok()["head"].number().value_or(0);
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

/// Reads a conversation from its start. Each function continues where the
/// previous one has stopped.
class history_walk {
public:
  history_walk(const node_api& node, const std::string& conv,
               const row_sink& take)
    : node_(node), conv_(conv), take_(take) {}

  /// Returns whether more pages follow. False if the server has failed.
  bool read_first_page() {
    return take_page(
             read_history_page(node_, conv_, 0, limits::history_page_max))
           && has_more_;
  }

  /// Lets the server omit other users' messages. Stops where it cannot: before
  /// cluster version 6, and in history that the user may not read.
  void read_filtered(const std::string& user,
                     const std::function<void(std::uint64_t)>& skip) {
    while (has_more_) {
      const auto command = make_history_read(conv_, after_)
                             .set("filter", "own")
                             .set("as", user)
                             .set("allow_disabled", true);
      const auto response = call_or_ignore(command);
      const auto page = response.ok();
      // Release 1.2 ignores the filter, and then includes `changed`.
      if (page.is_null() || !page["changed"].is_null()
          || page["first_seq"].number() > after_ + 1)
        return;
      take_filtered_page(page, skip);
    }
  }

  /// Requests many pages at once. Each starts at a multiple of the page size,
  /// because the end of its predecessor is not known yet. Stops at a damaged
  /// page.
  void read_in_parallel() {
    if (!has_more_)
      return;
    constexpr auto step = limits::history_page_max;
    const auto find_start = [this] { return after_ / step * step; };
    read_ahead pages{node_, [this, head = read_head(node_, conv_),
                             next = find_start()]() mutable {
                       return next < head ? std::vector{make_history_read(
                                conv_, std::exchange(next, next + step))}
                                          : std::vector<json_object>{};
                     }};
    while (has_more_) {
      const auto start = find_start();
      if (!take_page(read_history_page(pages.api(), conv_, start, step)))
        return;
      while (has_more_ && after_ < start + step) // large messages
        if (!take_page(read_history_page(node_, conv_, after_, step)))
          return;
    }
  }

  void read_rest(const std::function<void(const std::string&)>& on_loss) {
    std::size_t limit = limits::history_page_max;
    while (has_more_) {
      const auto response = read_history_page(node_, conv_, after_, limit);
      if (take_page(response)) {
        limit = std::min<std::size_t>(2 * limit, limits::history_page_max);
      } else if (limit > 1) {
        limit = 1;
      } else {
        const auto last = read_head(node_, conv_);
        const auto end = find_end_of_damage(node_, conv_, after_, last);
        on_loss("seqs " + std::to_string(after_ + 1) + " to "
                + std::to_string(end) + " of " + conv_ + ": "
                + response.error("text"));
        after_ = end;
        has_more_ = end < last;
      }
    }
  }

private:
  [[nodiscard]] node_response call_or_ignore(const json_object& command) const {
    try {
      return call_node(node_, command);
    } catch (const node_rejection&) {
      return {"{}"}; // the unfiltered read reports any error that matters
    }
  }

  /// Returns false if the server has failed. Pages may overlap.
  bool take_page(const node_response& response) {
    const auto page = response.ok();
    if (page.is_null())
      return false;
    for (const auto entry : page["messages"])
      if (entry["ev"].is_null() && entry["seq"].number() > after_)
        take_(entry);
    advance_past(page);
    return true;
  }

  void take_filtered_page(json_view page,
                          const std::function<void(std::uint64_t)>& skip) {
    const auto messages = page["messages"];
    auto own = messages.begin();
    const auto take_before = [&](std::uint64_t seq) {
      for (; own != messages.end() && (*own)["seq"].number() < seq; ++own)
        take_(*own);
    };
    for (const auto range : page["skipped"]) {
      const auto first = range["from_seq"].number().value_or(0);
      const auto last = range["to_seq"].number().value_or(0);
      take_before(first);
      for (auto seq = first; seq <= last; ++seq)
        skip(seq);
    }
    take_before(std::numeric_limits<std::uint64_t>::max());
    advance_past(page);
  }

  void advance_past(json_view page) {
    after_ = std::max(after_, page["to_seq"].number().value_or(0));
    has_more_ = page["more"].is_true();
  }

  const node_api& node_;
  const std::string& conv_;
  const row_sink& take_;
  std::uint64_t after_ = 0;
  bool has_more_ = true;
};

} // namespace

json_object make_first_history_read(const std::string& conv) {
  return make_history_read(conv, 0);
}

void read_readable_messages(
  const node_api& node, const std::string& conv, const row_sink& take,
  const std::function<void(const std::string&)>& on_loss) {
  history_walk{node, conv, take}.read_rest(on_loss);
}

void read_messages_of_user(
  const node_api& node, const std::string& conv, const std::string& user,
  const row_sink& take, const std::function<void(std::uint64_t)>& skip,
  const std::function<void(const std::string&)>& on_loss) {
  history_walk walk{node, conv, take};
  if (walk.read_first_page()) {
    walk.read_filtered(user, skip);
    walk.read_in_parallel();
  }
  walk.read_rest(on_loss);
}

} // namespace caucus::cli
