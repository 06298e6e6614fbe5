// The Redis schema of the chat: keys, JSON formats and Lua scripts.
#include "apps/caucus-redis/schema.hpp"

#include "apps/caucus-redis/limits.hpp"
#include "net/protocol/field_reader.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>

namespace caucus::redis {

namespace {

using net::field_reader;
constexpr auto optional = field_reader::need::optional;

std::string text_body(std::string_view text) {
  return json_of([&](json_fields& put) { put("text", text); });
}

/// Whether the room name is valid: its Redis key must not collide with another
/// room's `:members`, `:info` or `:read` key.
bool is_room(const std::string& room) {
  if (room.starts_with("d:"))
    return std::ranges::all_of(
             participants_of(conv_id{room}),
             [](const auto& user) { return valid_user_id(user.value()); })
           && !participants_of(conv_id{room}).empty();
  return !room.ends_with(":members") && !room.ends_with(":info")
         && !room.ends_with(":read");
}

} // namespace

// -- Redis keys ---------------------------------------------------------------

std::string room_of(const conv_id& conv) {
  const std::string_view id = conv.value();
  std::string room{id.starts_with("a:") ? id.substr(2) : id};
  return conv_of(room) == conv && is_room(room) ? room : std::string{};
}

conv_id conv_of(std::string_view room) {
  return conv_id{(room.starts_with("d:") ? "" : "a:") + std::string{room}};
}

conv_kind kind_of(std::string_view room) noexcept {
  return room.starts_with("d:") ? conv_kind::direct : conv_kind::group;
}

std::uint64_t number_of(const response& response) noexcept {
  std::uint64_t out = 0;
  const auto& text = response.text;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

unix_ms ms_of(const std::string& score) {
  const auto seconds = std::strtod(score.c_str(), nullptr);
  constexpr double earliest = 0.001;
  constexpr double latest = 4e9; // other applications may store any score
  // `!(>)` also catches NaN, which cannot be converted to an integer.
  return static_cast<unix_ms>(
    !(seconds > earliest) ? 1 : std::min(seconds, latest) * 1000);
}

// -- messages -----------------------------------------------------------------

std::string write_message(const user_id& from, const frame::msg_send& message) {
  const auto text = field_reader::of_body(message.body)
                      .opaque("text", limits::body_bytes_max, optional);
  return json_of([&](json_fields& put) {
    put("user", from);
    put("msg", text);
    put("cid", message.cid);
    if (message.body != text_body(text))
      put("body", raw_json{message.body});
  });
}

conv_entry read_message(std::string_view json, message_seq seq, unix_ms ts) {
  auto in = field_reader::of_body(json);
  conv_entry out;
  out.seq = seq;
  out.id = message_id{seq.value()};
  out.ts = ts;
  out.ordinal = seq.value();
  out.from = user_id{in.opaque("user", limits::user_bytes_max, optional)};
  auto& message = *out.as<message_entry>();
  message.cid = in.opaque("cid", limits::cid_bytes_max, optional);
  message.body
    = in.has("body")
        ? in.object("body", limits::body_bytes_max)
        : text_body(in.opaque("msg", limits::body_bytes_max, optional));
  if (out.from.value().empty()) // not a chat message
    out.from = user_id{"unknown"};
  // Other applications store no idempotency key (`cid`).
  if (message.cid.empty())
    message.cid = std::to_string(seq.value());
  if (message.body.empty())
    message.body = "{}";
  return out;
}

frame::history_page read_page(const conv_id& conv,
                              const std::vector<response>& page, bool forward) {
  frame::history_page out;
  out.conv = conv;
  const auto head = number_of(page[0]);
  const auto from = std::clamp<std::uint64_t>(number_of(page[1]), 1, head + 1);
  auto seq = from;
  const auto& found = page[2].items; // message, score, message, ...
  for (std::size_t i = 0; i + 1 < found.size(); i += 2)
    out.messages.push_back(read_message(found[i].text, message_seq{seq++},
                                        ms_of(found[i + 1].text)));
  out.range = frame::seq_range{message_seq{from}, message_seq{seq - 1}};
  if (forward)
    out.changed.emplace(); // messages are immutable on this server
  if (!out.messages.empty())
    out.more = forward ? out.messages.back().seq.value() < head
                       : out.messages.front().seq.value() > 1;
  return out;
}

frame::sync_row empty_sync_row(frame::conv_summary summary,
                               std::optional<message_seq> since) {
  summary.last.reset();
  frame::sync_row row;
  const auto head = summary.conv.head;
  const auto last = std::min(since.value_or(head), head);
  row.summary = std::move(summary);
  row.range = {next_seq(last), last};
  if (last < head)
    row.changed.emplace();
  return row;
}

frame::conv_summary read_row(const user_id& user, const response& row) {
  enum { room, members, title, owner, created, head, read, last };
  const auto& found = row.items;
  frame::conv_summary out;
  out.conv.conv = conv_of(found[room].text);
  out.conv.kind = kind_of(found[room].text);
  out.peer = peer_in(out.conv.conv, user);
  out.conv.member_count = static_cast<std::uint32_t>(number_of(found[members]));
  out.conv.title = found[title].text;
  out.conv.creator = user_id{found[owner].text};
  out.conv.created_ms = ms_of(found[created].text);
  out.conv.head = message_seq{number_of(found[head])};
  out.delivered = out.conv.head;
  out.read = std::min(out.conv.head, message_seq{number_of(found[read])});
  out.unread = out.conv.head.value() - out.read.value();
  if (const auto& newest = found[last].items; newest.size() == 2)
    out.last
      = read_message(newest[0].text, out.conv.head, ms_of(newest[1].text));
  return out;
}

presence_status status_of(std::string_view name) noexcept {
  using enum presence_status;
  for (const auto one : {online, away, busy, invisible})
    if (name == to_string(one))
      return one;
  return offline;
}

// -- Lua scripts --------------------------------------------------------------

namespace {

std::string constant(const char* name, std::size_t value) {
  return "local " + std::string{name} + " = " + std::to_string(value) + '\n';
}

/// Wraps a Lua script so that it counts the values (`rows`) that it reads or
/// writes, for rate limiting. `body` must return a table or an error code.
std::string counted(const std::string& body) {
  return R"lua(
local rows, call = 0, redis.call
local redis = {call = function(...)
  local got = call(...)
  rows = rows + (type(got) == 'table' and #got + 1 or 1)
  return got
end}
local function run()
)lua" + body
         + R"lua(
end
local result = run()
return {rows, result}
)lua";
}

// A Lua function that publishes an event to a room. The script's rate-limit
// cost grows with the number of members.
const std::string tell
  = constant("users_per_row", limits::redis_users_per_row) + R"lua(
local function tell(room, topic, text)
  redis.call('PUBLISH', topic, text)
  rows = rows + math.floor(call('SCARD', room .. ':members') / users_per_row)
end
)lua";

// Charges the user's daily storage quota. Returns false if it is exceeded.
const std::string may_store = R"lua(
local function may_store(bytes, bytes_max)
  if bytes_max == '0' then return true end
  local user, day = 'user:' .. ARGV[1], math.floor(call('TIME')[1] / 86400)
  local old = call('HMGET', user, 'day', 'written')
  bytes = bytes + (tonumber(old[1]) == day and old[2] or 0)
  if bytes > tonumber(bytes_max) then return false end
  redis.call('HSET', user, 'day', day, 'written', string.format('%.0f', bytes))
  return true
end
)lua";

// Sorts `names`. Returns the page after `after`, and the cursor for the next
// page, which is empty at the end.
const std::string page_of = R"lua(
local function page_of(names, after, limit)
  table.sort(names)
  local page = {}
  for _, name in ipairs(names) do
    if #page == tonumber(limit) then return page, page[#page] end
    if name > after then page[#page + 1] = name end
  end
  return page, ''
end
)lua";

const std::string page_bytes
  = constant("page_bytes_max", limits::page_bytes_max);

} // namespace

command eval(const std::string& script, const user_id& user,
             command arguments) {
  arguments.insert(arguments.begin(), {"EVAL", script, "0", user.value()});
  return arguments;
}

response read_script_response(response got) {
  if (got.error != errc::none || got.items.size() != 2)
    return got;
  auto result = std::move(got.items[1]);
  result.rows = number_of(got.items[0]);
  if (!result.text.empty() && !from_string(result.text, result.error))
    result.error = errc::internal;
  return result;
}

// Stores and publishes a message (README.md, stage 2, step 2). A retry finds
// the identical JSON and gets the original response. Messages are kept in a
// sorted set with strictly increasing scores, so a message's `seq` is its rank
// + 1. ARGV: user, room, message, prefix of the JSON to publish, bytes per day.
// Returns seq and score.
const std::string script_send = counted(tell + may_store + R"lua(
local room = 'chat:room:' .. ARGV[2]
if redis.call('SISMEMBER', room .. ':members', ARGV[1]) == 0 then return 'conv_not_found' end
local old = redis.call('ZSCORE', room, ARGV[3])
if old then return {redis.call('ZRANK', room, ARGV[3]) + 1, old} end
if not may_store(100 + #ARGV[3], ARGV[5]) then return 'quota_exceeded' end
local now = redis.call('TIME')
local score = now[1] + now[2] / 1000000
local last = redis.call('ZREVRANGE', room, 0, 0, 'WITHSCORES')[2]
if last and score <= tonumber(last) then score = tonumber(last) + 0.000001 end
score = string.format('%.6f', score)
redis.call('ZADD', room, score, ARGV[3])
local seq = redis.call('ZCARD', room)
redis.call('ZADD', room .. ':read', seq, ARGV[1])
tell(room, 'messages', string.format('%s,"seq":%d,"score":"%s",%s',
  ARGV[4], seq, score, ARGV[3]:sub(2)))
return {seq, score}
)lua");

// Reads a page of message history. ARGV: user, room, after, before, limit
// (empty if absent). Returns the latest seq, the seq of the first message, and
// the messages with their scores. Reads one message at a time until the page is
// full.
const std::string script_page = counted(page_bytes + R"lua(
local room = 'chat:room:' .. ARGV[2]
if redis.call('SISMEMBER', room .. ':members', ARGV[1]) == 0 then return 'conv_not_found' end
local head, found, bytes = redis.call('ZCARD', room), {}, 0
local seq, step = math.min(head, (tonumber(ARGV[4]) or head + 1) - 1), -1
if ARGV[3] ~= '' then seq, step = tonumber(ARGV[3]) + 1, 1 end
while seq >= 1 and seq <= head and #found < 2 * tonumber(ARGV[5]) do
  local one = redis.call('ZRANGE', room, seq - 1, seq - 1, 'WITHSCORES')
  bytes = bytes + #one[1]
  if #found > 0 and bytes > page_bytes_max then break end
  local at = step == 1 and #found + 1 or 1
  table.insert(found, at, one[2])
  table.insert(found, at, one[1])
  seq = seq + step
end
return {head, step == 1 and seq - #found / 2 or seq + 1, found}
)lua");

// Creates a room. ARGV: owner, room, title, bytes per day, other members.
// Returns 1, or 0 if the room exists. In each user's hash, the field
// `rooms_by:NAME` counts how many of the user's rooms were created by NAME.
const std::string script_create
  = counted(constant("rooms_max", limits::redis_rooms_max)
            + constant("rooms_of_one_max", limits::redis_rooms_of_one_max)
            + may_store + R"lua(
local owner, room, users = ARGV[1], ARGV[2], {ARGV[1], unpack(ARGV, 5)}
local key = 'chat:room:' .. room
if redis.call('SISMEMBER', key .. ':members', owner) == 1 then return {0} end
for _, user in ipairs(users) do
  if redis.call('EXISTS', 'user:' .. user) == 0 then return 'user_not_found' end
  local made = redis.call('HMGET', 'user:' .. user, 'rooms_by:' .. user, 'rooms_by:' .. owner)
  local own, by_owner = tonumber(made[1]) or 0, tonumber(made[2]) or 0
  if user == owner then
    if own >= rooms_max then return 'too_large' end
  elseif by_owner >= rooms_of_one_max
    or redis.call('SCARD', 'user:' .. user .. ':rooms') - own >= rooms_max then
    return 'too_large'
  end
end
if not may_store(300 * (#users + 1) + #ARGV[3], ARGV[4]) then return 'quota_exceeded' end
for _, user in ipairs(users) do
  redis.call('SADD', key .. ':members', user)
  redis.call('SADD', 'user:' .. user .. ':rooms', room)
  redis.call('HINCRBY', 'user:' .. user, 'rooms_by:' .. owner, 1)
end
local created = redis.call('TIME')[1]
redis.call('HSET', key .. ':info', 'title', ARGV[3], 'owner', owner,
  'kind', room:sub(1, 2) == 'd:' and 'direct' or 'group', 'created', created)
redis.call('PUBLISH', 'room_add', cjson.encode({room = room, title = ARGV[3],
  owner = owner, created = created, users = users}))
return {1}
)lua");

// Lists a user's rooms. ARGV: user, after, limit, and optionally 'last' to
// include each room's last message. For a single room: user, room. Returns the
// next page's cursor, and a summary of each room.
const std::string script_rooms = counted(page_bytes + page_of + R"lua(
local rooms, next = {ARGV[2]}, ''
if ARGV[3] then
  rooms = redis.call('SMEMBERS', 'user:' .. ARGV[1] .. ':rooms')
  rooms, next = page_of(rooms, ARGV[2], ARGV[3])
end
local found, bytes = {}, 0
for _, room in ipairs(rooms) do
  local key = 'chat:room:' .. room
  if redis.call('SISMEMBER', key .. ':members', ARGV[1]) == 1 then
    local last = ARGV[4] and redis.call('ZREVRANGE', key, 0, 0, 'WITHSCORES') or {}
    bytes = bytes + #(last[1] or '')
    if #found > 0 and bytes > page_bytes_max then return {found[#found][1], found} end
    local info = redis.call('HMGET', key .. ':info', 'title', 'owner', 'created')
    found[#found + 1] = {room, redis.call('SCARD', key .. ':members'),
      info[1], info[2], info[3], redis.call('ZCARD', key),
      redis.call('ZSCORE', key .. ':read', ARGV[1]), last}
  end
end
if #found == 0 and not ARGV[3] then return 'conv_not_found' end
return {next, found}
)lua");

// Lists a room's members. ARGV: user, room, after, limit. Returns the next
// page's cursor, and each member's name, status and last-seen time.
const std::string script_members = counted(page_of + R"lua(
local key = 'chat:room:' .. ARGV[2] .. ':members'
if redis.call('SISMEMBER', key, ARGV[1]) == 0 then return 'conv_not_found' end
local users, next = page_of(redis.call('SMEMBERS', key), ARGV[3], ARGV[4])
for i, user in ipairs(users) do
  local seen = redis.call('HMGET', 'user:' .. user .. ':presence', 'status', 'last_seen')
  users[i] = {user, seen[1], seen[2]}
end
return {next, users}
)lua");

// Runs when a client authenticates. ARGV: user. Returns the user's chosen
// status and rooms, or `bad_token` if the account no longer exists in Redis.
const std::string script_hello = counted(R"lua(
local user = 'user:' .. ARGV[1]
if redis.call('HEXISTS', user, 'password') == 0 then return 'bad_token' end
return {redis.call('HGET', user, 'status'), redis.call('SMEMBERS', user .. ':rooms')}
)lua");

// Advances the user's read position in a room. ARGV: user, room, seq.
const std::string script_mark = counted(R"lua(
local room = 'chat:room:' .. ARGV[2]
if redis.call('SISMEMBER', room .. ':members', ARGV[1]) == 0 then return 'conv_not_found' end
redis.call('ZADD', room .. ':read', 'GT', ARGV[3], ARGV[1])
return {}
)lua");

// Publishes a typing indicator. ARGV: user, room, the JSON to publish.
const std::string script_typing = counted(tell + R"lua(
local room = 'chat:room:' .. ARGV[2]
if redis.call('SISMEMBER', room .. ':members', ARGV[1]) == 0 then return 'conv_not_found' end
tell(room, 'typing', ARGV[3])
return {}
)lua");

// Stores a user's presence, and publishes it to the user's rooms.
// ARGV: user, topic, status.
const std::string script_show = counted(R"lua(
local user, status, now = 'user:' .. ARGV[1], ARGV[3], redis.call('TIME')[1]
redis.call('HSET', user .. ':presence', 'last_seen', now,
  'status', status == 'invisible' and 'offline' or status)
redis.call('EXPIRE', user .. ':presence', 300)
if status ~= 'offline' then redis.call('HSET', user, 'status', status) end
redis.call('PUBLISH', ARGV[2], cjson.encode({user = ARGV[1], status = status,
  last_seen = now, rooms = redis.call('SMEMBERS', user .. ':rooms')}))
return {}
)lua");

} // namespace caucus::redis
