// Converts Redis pub/sub messages into events for the clients of this process.
#include "apps/caucus-redis/hub.hpp"

#include "actors/services/event_frames.hpp"
#include "apps/caucus-redis/limits.hpp"
#include "apps/caucus-redis/schema.hpp"
#include "net/protocol/frame_codec.hpp"

namespace caucus::redis {

namespace {

using net::field_reader;
using enum presence_status;

/// How often to renew presence keys in Redis. It is well below their 300 s TTL,
/// so that one lost renewal does no harm.
constexpr auto heartbeat = std::chrono::seconds{100};
/// A user can create `redis_rooms_max` rooms, and be added to as many again.
constexpr std::size_t rooms_max = 2 * limits::redis_rooms_max;

net::outgoing frame_of(const frame::event& event, net::traffic kind,
                       conv_id conv = {}, message_seq seq = {}) {
  return {std::make_shared<const std::string>(net::encode_event(event)), kind,
          std::move(conv), seq};
}

void push(const online_user& online, const net::outgoing& event) {
  for (auto* socket : online.sockets)
    socket->push(event);
}

} // namespace

// -- connected users ----------------------------------------------------------

online_user& hub::enter(const user_id& user) {
  auto& online = users_[user];
  online.user = user;
  ++online.clients;
  return online;
}

void hub::leave(online_user& online, net::frame_sink* socket) {
  std::erase(online.sockets, socket);
  if (--online.clients > 0)
    return;
  if (online.status != offline)
    show(topic_presence, online, offline);
  for (const auto& room : online.rooms)
    if (auto& inside = rooms_[room];
        std::erase(inside, &online), inside.empty())
      rooms_.erase(room);
  users_.erase(user_id{online.user});
}

void hub::add_room(online_user& online, const std::string& room) {
  if (online.rooms.insert(room).second)
    rooms_[room].push_back(&online);
}

void hub::show(const char* topic, online_user& online, presence_status status) {
  online.status = status;
  caf::anon_send(data_, query{eval(script_show, online.user,
                                   {topic, std::string{to_string(status)}}),
                              online.user});
}

void hub::renew() {
  for (const auto& [user, online] : users_)
    if (online.status != offline)
      caf::anon_send(
        data_,
        query{.words = {"EXPIRE", "user:" + user.value() + ":presence", "300"},
              .user = user,
              .is_light = true});
}

void hub::close_clients() {
  for (auto& [user, online] : users_) {
    for (auto* socket : online.sockets)
      socket->close(net::close_code::going_away);
    if (online.status != offline)
      show(topic_presence, online, offline);
  }
}

// -- pub/sub messages ---------------------------------------------------------

void hub::tell(const std::string& room, const net::outgoing& event,
               const user_id& except) const {
  if (const auto found = rooms_.find(room); found != rooms_.end())
    for (const auto* online : found->second)
      if (online->user != except)
        push(*online, event);
}

void hub::take(const publication& heard) {
  if (heard.topic.empty())
    return on_gap();
  auto in = field_reader::of_body(heard.text); // untrusted input
  if (heard.topic == topic_messages)
    on_message(in, heard.text);
  else if (heard.topic == topic_room_add)
    on_room(in);
  else if (heard.topic == topic_typing)
    on_typing(in);
  else
    on_presence(in);
}

/// Called after a Redis subscription reconnects. Pub/sub messages may have been
/// lost, so all clients must resync.
void hub::on_gap() {
  const auto event = frame_of(frame::resync_event{static_cast<std::uint32_t>(
                                in_ms(limits::resync_spread))},
                              net::traffic::control);
  for (auto& [user, online] : users_) {
    push(online, event);
    if (online.status != offline) // Redis may have lost the presence key
      show("", online, online.status);
  }
}

/// Delivers a published chat message to the room's connected members
/// (README.md, stage 2, step 3).
void hub::on_message(field_reader& in, const std::string& text) {
  const auto room = in.text("room", limits::conv_bytes_max);
  const auto seq = in.seq("seq", 1);
  const auto score = in.text("score", limits::cid_bytes_max);
  if (!in.ok() || !rooms_.contains(room))
    return;
  const auto conv = conv_of(room);
  auto message = read_message(text, seq, ms_of(score));
  tell(room, frame_of(frame::entry_event{conv, std::move(message)},
                      net::traffic::message, conv, seq));
}

void hub::on_room(field_reader& in) {
  const auto room = in.text("room", limits::conv_bytes_max);
  frame::conv_added_event event;
  event.members = in.users("users", limits::users_per_command_max,
                           field_reader::need::required);
  event.conv.title
    = in.opaque("title", limits::title_bytes_max, field_reader::need::optional);
  event.conv.creator = in.user("owner");
  event.conv.created_ms = ms_of(in.text("created", limits::cid_bytes_max));
  if (!in.ok())
    return;
  event.conv.conv = conv_of(room);
  event.conv.kind = kind_of(room);
  for (const auto& user : event.members)
    if (const auto found = users_.find(user); found != users_.end())
      add_room(found->second, room);
  if (event.members.size() > limits::small_group_members_max)
    event.members.clear();
  tell(room, frame_of(event, net::traffic::message, event.conv.conv));
}

/// Delivers a user's presence change to the members of their rooms (README.md,
/// stage 1, step 8).
void hub::on_presence(field_reader& in) {
  frame::presence_row row;
  row.user = in.user("user");
  row.status = status_of(in.text("status", limits::cid_bytes_max));
  row.last_seen_ms = ms_of(in.text("last_seen", limits::cid_bytes_max));
  const auto rooms = in.texts("rooms", rooms_max);
  if (!in.ok())
    return;
  if (const auto own = users_.find(row.user);
      own != users_.end() && own->second.status != offline) {
    // The user disconnected from another server process, but is still connected
    // to this one, so publish the current status again.
    if (row.status == offline)
      return show(topic_presence, own->second, own->second.status);
    own->second.status = row.status;
  }
  if (row.status == invisible)
    row.status = offline;
  std::set<const online_user*> told; // recipients; large rooms are skipped
  for (const auto& room : rooms)
    if (const auto found = rooms_.find(room);
        found != rooms_.end()
        && found->second.size() <= limits::small_group_members_max)
      told.insert(found->second.begin(), found->second.end());
  for (const auto* online : told)
    push(*online, presence_frame(row));
}

void hub::on_typing(field_reader& in) {
  const auto room = in.text("room", limits::conv_bytes_max);
  const auto user = in.user("user");
  const auto on = in.flag("on");
  auto event = frame_of(frame::typing_event{conv_of(room), user, on},
                        net::traffic::ephemeral);
  event.topic = net::topic_of("typing", room, user.value());
  if (in.ok())
    tell(room, event, user);
}

// -- the hub actor ------------------------------------------------------------

namespace {

class hub_state {
public:
  static inline const char* name = "hub";

  hub_state(hub_actor::pointer self, hub* here) : self_(self), hub_(*here) {}

  hub_actor::behavior_type make_behavior() {
    self_->delayed_send(self_, heartbeat, caf::tick_atom_v);
    return {[this](const publication& heard) { hub_.take(heard); },
            [this](caf::tick_atom) {
              hub_.renew();
              self_->delayed_send(self_, heartbeat, caf::tick_atom_v);
            },
            [this](caf::close_atom) { hub_.close_clients(); }};
  }

private:
  hub_actor::pointer self_;
  hub& hub_;
};

} // namespace

hub_actor spawn_hub(caf::actor_system& sys, io_unit& unit, hub& here) {
  return spawn_pinned<pinned<hub_actor::stateful_impl<hub_state>>>(sys, unit,
                                                                   &here);
}

} // namespace caucus::redis
