// Applies events, `sync` results and history pages to a device's cache.
#include "tests/simulator/clients/device.hpp"

#include <algorithm>
#include <utility>

namespace caucus::simulator {

device::device(world& cluster, history& record, std::string user_id,
               std::string label, std::string lobby)
  : client(cluster, record, std::move(user_id), std::move(label)),
    source(static_cast<presence_source>(cluster.random().below(3))),
    world_(cluster), history_(record), lobby_(std::move(lobby)),
    page_size_(cluster.random().one_of({2, 5, 20, 100})),
    sends_since_(cluster.random().percent(50)) {
  on_event = [this](const json& event) { take_event(event); };
  on_ready = [this] {
    sync();
    load_presence();
  };
}

// -- events -------------------------------------------------------------------

void device::take_event(const json& event) {
  const auto& type = event["ev"].text();
  const auto& conv = event["conv"].text();
  if (event["id"]) {
    take_entry(event);
    if (world_.now() < verify_events_until && world_.random().percent(25))
      call_once("conv.list", {}); // only for the model: it repairs no cache
  } else if (type == "resync") {
    const auto delay = world_.random().between(0, event["within_ms"].number());
    world_.after(delay * millisecond, on_ready);
  } else if (type == "heads") {
    for (const auto& id : event["heads"].keys())
      note_head(id, event["heads"][id.c_str()].number());
    if (source == presence_source::watched_group
        && event["heads"][lobby_.c_str()])
      load_presence();
    sync();
  } else if (type == "conv.removed") {
    drop(conv);
  } else if (type == "conv.added" || type == "conv.preferences") {
    invalidate(conv);
    if (event["kind"] == "direct" && source == presence_source::contacts)
      load_presence();
    // A removal may have been missed, and joining again resets the user's
    // state.
    if (type == "conv.added" || !conversations.contains(conv))
      load_row(conv);
    else
      conversations[conv].draft = event["draft"];
  } else if (type == "mark" && event["user"].text() == user) {
    take_read(conv, event["read"].number());
  } else if (type == "presence") {
    take_presence(event, world_.now());
  } else if (type == "presence.batch") {
    for (const auto& row : event["presence"].items())
      take_presence(row, world_.now());
  }
}

void device::take_entry(const json& entry) {
  const auto& conv = entry["conv"].text();
  const auto seq = entry["seq"].number();
  const auto found = conversations.find(conv);
  if (found == conversations.end())
    return load_row(conv);
  auto& cache = found->second;
  if (type_of(entry) == "conv.member_removed" && entry["members"].contains(user)
      && seq > cache.complete_to)
    return drop(conv);
  if (seq == cache.complete_to + 1) {
    cache.complete_to = seq;
    const auto target = cache.messages.find(entry["target"].number());
    if (target != cache.messages.end())
      target->second.state.apply(entry);
    else if (type_of(entry) == "message")
      cache.messages.insert({seq, {entry, message_state(entry)}});
  }
  note_head(conv, seq);
}

/// An event without a seq cannot be ordered relative to responses in flight.
void device::invalidate(const std::string& conv) {
  must_sync_again_ |= is_syncing_;
  if (is_stale_.contains(conv))
    is_stale_[conv] = true;
}

void device::drop(const std::string& conv) {
  invalidate(conv);
  conversations.erase(conv);
}

void device::mark_read(const std::string& conv, seq_number seq) {
  call("mark.read", {{"conv", conv}, {"seq", seq}},
       [this, seq](const operation& op) {
         if (op.result)
           take_read(op.conv, seq);
       });
}

void device::take_read(const std::string& conv, seq_number seq) {
  if (!conversations.contains(conv))
    return invalidate(conv);
  conversations[conv].read = std::max(conversations[conv].read, seq);
}

// -- catching up --------------------------------------------------------------

void device::sync() {
  must_sync_again_ = std::exchange(is_syncing_, true);
  if (!must_sync_again_)
    request_sync_page({});
}

void device::request_sync_page(const json& after) {
  json since;
  for (const auto& [conv, cache] : conversations)
    if (sends_since_ && conv > after.text())
      since = since.with(conv, cache.complete_to);
  const json args{{"since", since}, {"after", after}, {"cursor", cursor_}};
  call("sync", args, [this](const operation& op) {
    const auto& page = op.result;
    if (!page)
      world_.fail(concat("expected to resume without a reload, saw ", op));
    for (const auto& conv : page["gone"].items())
      drop(conv.text());
    for (const auto& row : page["conversations"].items())
      take_row(row);
    cursor_ = page["cursor"];
    must_sync_again_ |= bool(page["partial"]);
    if (page["next"])
      return request_sync_page(page["next"]);
    if (!std::exchange(must_sync_again_, false))
      is_syncing_ = false;
    else
      world_.after(second / 2, [this] { request_sync_page({}); });
  });
}

void device::load_row(const std::string& conv) {
  if (!is_stale_.insert_or_assign(conv, is_stale_.contains(conv)).second)
    return;
  call("conv.info", {{"conv", conv}}, [this](const operation& op) {
    if (is_stale_.extract(op.conv).mapped())
      load_row(op.conv);
    else if (op.result)
      take_row(op.result);
    else
      conversations.erase(op.conv);
  });
}

void device::take_row(const json& row) {
  const auto& conv = row["conv"].text();
  if (is_stale_.contains(conv))
    is_stale_[conv] = true;
  conversations[conv].draft = row["draft"];
  take_read(conv, row["read"].number());
  take_page(row);
  note_head(conv, row["head"].number());
}

void device::take_page(const json& page) {
  auto& cache = conversations[page["conv"].text()];
  auto& messages = cache.messages;
  const auto first = page["first_seq"].number();
  messages.erase(messages.begin(), messages.lower_bound(first));
  cache.complete_to = std::max(cache.complete_to, first - 1);
  // Without `changed`, the page omits changes to the cached messages.
  if (page["from_seq"].number() > cache.complete_to + 1
      || page["to_seq"].number() <= cache.complete_to
      || (!page["changed"] && !messages.empty()))
    return;
  cache.complete_to = page["to_seq"].number();
  for (const auto* list : {"messages", "changed"})
    for (const auto& entry : page[list].items())
      if (type_of(entry) == "message")
        messages.insert_or_assign(entry["seq"].number(),
                                  cached_message{entry, message_state(entry)});
}

void device::note_head(const std::string& conv, seq_number seq) {
  if (!conversations.contains(conv))
    return load_row(conv);
  auto& cache = conversations[conv];
  cache.head = std::max(cache.head, seq);
  if (cache.complete_to >= cache.head || !fetching_.insert(conv).second)
    return;
  const json args{{"conv", conv},
                  {"after", cache.complete_to},
                  {"seen", cache.head},
                  {"limit", page_size_}};
  call("msg.history", args, [this](const operation& op) {
    if (!op.result)
      load_row(op.conv);
    else if (conversations.contains(op.conv))
      take_page(op.result);
    world_.after(op.result["more"] ? 0 : second / 10, [this, &op] {
      fetching_.erase(op.conv);
      if (conversations.contains(op.conv))
        note_head(op.conv, 0);
    });
  });
}

// -- presence -----------------------------------------------------------------

void device::load_presence() {
  const auto take = [this](const operation& op) {
    for (const auto* list : {"presence", "members"})
      for (const auto& row : op.result[list].items())
        take_presence(row, op.attempts.back().sent - 1);
  };
  const json users{{"users", history_.users}};
  if (source == presence_source::contacts)
    call("presence.get", users, take);
  else if (source == presence_source::watched_users)
    call("presence.watch", users, [=, this](const operation& op) {
      take(op);
      // An event that arrived meanwhile may predate the subscription.
      for (const auto& row : op.result["presence"].items())
        if (presence[row["user"].text()].status != row["status"].text())
          return void(call("presence.get", users, take));
    });
  else
    call("presence.watch", {{"conv", lobby_}}, [=, this](const operation&) {
      call("conv.members", users.with("conv", lobby_), take);
    });
}

/// An event wins over the response to a request that was in flight.
void device::take_presence(const json& row, micros as_of) {
  auto& cached = presence[row["user"].text()];
  if (as_of >= cached.as_of)
    cached = {row["status"].text(), as_of};
}

} // namespace caucus::simulator
