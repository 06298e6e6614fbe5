// Queues outgoing client events, bounds their memory, and measures each queue's
// delivery rate.
#include "actors/delivery/fanout/fan_out_queue.hpp"

#include "actors/services/dropped_frames.hpp"

namespace caucus {

std::size_t memory_of(const fan_out& frame) {
  return sizeof frame + frame.content.outgoing.frame->size()
         + frame.users->size() * sizeof(user_id);
}

bool fan_out_queue::push(fan_out frame, mono_ms now) {
  const auto conv = frame.content.outgoing.conv;
  const auto [position, is_new] = flows_.try_emplace(conv, flow{conv, now});
  const auto users
    = frame.group ? limits::members_max.after : frame.users->size();
  if (is_new)
    turns_.emplace(rank{virtual_time_, users}, &position->second);
  add(position->second, {std::move(frame), now});
  if (bytes_ <= limits::fan_out_bytes_max)
    return true;
  const auto bytes_of = [](const auto& one) { return one.second.bytes; };
  auto& longest = std::ranges::max_element(flows_, {}, bytes_of)->second;
  // Replace the largest queue with a `heads` event, which prompts clients to
  // sync, but only if that frees a useful amount of memory. Otherwise every
  // call would repeat the linear search above.
  if (longest.bytes > bytes_ / 1024 && replace_by_heads(longest))
    return true;
  *this = {};
  return false;
}

void fan_out_queue::add(flow& to, waiting_frame next) {
  const auto size = memory_of(next.frame);
  to.bytes += size;
  bytes_ += size;
  to.frames.push_back(std::move(next));
}

void fan_out_queue::pop(flow& from) {
  const auto size = memory_of(from.frames.front().frame);
  from.bytes -= size;
  bytes_ -= size;
  from.frames.pop_front();
}

bool fan_out_queue::replace_by_heads(flow& longest) {
  const auto since = longest.frames.front().since;
  dropped_frames dropped;
  for (; !longest.frames.empty(); pop(longest))
    if (const auto& frame = longest.frames.front().frame;
        frame.leaves || !dropped.dropped(frame))
      return false;
  for (auto& heads : dropped.take_all())
    add(longest, {std::move(heads), since});
  if (longest.frames.empty()) { // it held only ephemeral frames
    std::erase_if(turns_,
                  [&](const auto& turn) { return turn.second == &longest; });
    flows_.erase(conv_id{longest.conv});
  }
  return true;
}

std::vector<slow_down> fan_out_queue::take_reports(mono_ms now) {
  std::vector<slow_down> reports;
  for (auto& [conv, own] : flows_) {
    const auto span = now - own.measured_from;
    // If the backlog grows very fast, signal backpressure immediately instead
    // of at the next report interval.
    const bool is_flooded
      = span > 0
        && own.frames.size() > limits::fan_out_flood_frames + 4 * own.served;
    if ((span < in_ms(limits::fan_out_report_interval) && !is_flooded)
        || own.frames.size() < 2)
      continue;
    // If none of this conversation's events was delivered yet, optimistically
    // estimate the rate from one scheduling round (a quantum).
    const auto served = std::max(own.served, own.next_quantum());
    if (std::exchange(own.served, 0) > 0)
      own.measured_from = now;
    reports.push_back({conv, static_cast<std::uint64_t>(span) * 1000 / served,
                       static_cast<std::uint32_t>(own.frames.size())});
  }
  return reports;
}

} // namespace caucus
