// Fills any Raft command by the types and names of its fields, so a new command
// or field needs no code here.
//
// Values never depend on the replica's state, so a command may be arbitrarily
// stale. Many commands are also ones that no proposer builds, which is harmless
// while the state machine copes with them. The `constrain` overloads exclude
// only what it relies on proposers for.
#include "tests/fuzz/apply/commands.hpp"

#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "support/codec.hpp"
#include "tests/fixtures/shard_names.hpp"

#include <limits>

namespace caucus::apply_fuzz {

namespace {

// -- pools: a change gives the seeds another meaning --------------------------

using text_pool = std::vector<std::string>;

constexpr unix_ms start_ms = 1'800'000'000'000;
constexpr unix_ms hour_ms = 3'600'000;
constexpr std::array<unix_ms, 8> times{0,
                                       start_ms,
                                       start_ms + 1,
                                       start_ms + 90'000,
                                       start_ms - hour_ms,
                                       start_ms + 2 * hour_ms,
                                       start_ms + 50 * hour_ms,
                                       start_ms + 9000 * hour_ms};

/// Varies three letters after `prefix` until the id belongs to `data_shard`.
std::string find_id(const std::string& prefix, std::size_t size,
                    shard_id (*shard_of_id)(std::string_view)) {
  for (unsigned n = 0;; ++n) {
    auto id = prefix;
    for (const auto digit : {n, n / 16, n / 256})
      id += "abcdefghjkmnpqrs"[digit % 16];
    id.resize(size, 'a');
    if (shard_of_id(id) == data_shard)
      return id;
  }
}

shard_id shard_of_conv(std::string_view id) {
  return shard_of(conv_id{std::string{id}});
}

/// Returns a user whose direct conversation with `user` is in their own shard.
user_id find_peer(const user_id& user) {
  for (std::size_t n = 3;; ++n)
    if (auto peer = test::user_in(data_shard, n);
        shard_of(direct_conv_id(user, peer)) == data_shard)
      return peer;
}

const text_pool codes{find_id("a", invite_code_size, shard_of_invite),
                      find_id("b", invite_code_size, shard_of_invite)};
const text_pool invite_ids{codes[0].substr(0, invite_id_size),
                           codes[1].substr(0, invite_id_size)};
const text_pool optional_codes{"", codes[0], "", codes[1]};
const text_pool tokens{find_id("a", hook_token_size, shard_of_hook),
                       find_id("b", hook_token_size, shard_of_hook)};
const text_pool hook_ids{tokens[0].substr(0, hook_id_size),
                         tokens[1].substr(0, hook_id_size)};

const user_id ann = test::user_in(data_shard, 0);
const user_id bob = find_peer(ann);
const std::vector users{ann, bob, test::user_in(data_shard, 1),
                        test::user_in(data_shard, 2)};
const std::vector convs{conv_id{find_id("a:", 5, shard_of_conv)},
                        direct_conv_id(ann, bob),
                        conv_id{find_id("g:", 5, shard_of_conv)}};

file_id file_named(char letter) {
  return make_file_id(data_shard, {}, std::string(file_id_size, letter));
}

const std::vector files{file_id{}, file_named('a'), file_named('b'),
                        file_named('c')};

std::string body_with(const std::string& text) {
  return R"({"text":")" + text + R"("})";
}

const text_pool texts{
  "a",       "b",      "",  "c",
  "Zoë Lee", "日本語", "d", std::string(limits::stream_chunk_bytes, 'x')};
const text_pool optional_texts{"", "a", "", "b"};
const text_pool urls{"https://a.example/"};
const text_pool bodies{body_with("hi"),
                       body_with("@" + ann.value()),
                       body_with("@" + bob.value() + " @" + users[2].value()),
                       body_with("@everyone"),
                       body_with(urls[0]),
                       "{}"};
const text_pool media_types{"image/png", "text/plain"};
const text_pool identities{ann.value(), bob.value(), ""}; // sharded like users
const text_pool setting_names{
  std::string{setting_server}, std::string{setting_cluster_id},
  std::string{setting_setup}, std::string{setting_shards},
  std::string{setting_key_prefix} + "a"};

/// Replaces a value from `texts` with the one at the same position in `pool`.
void use_pool(std::string& text, const text_pool& pool) {
  text = pool[(std::ranges::find(texts, text) - texts.begin()) % pool.size()];
}

/// Lets the last id of `pool` stand for "none".
template <class Id>
void allow_empty(Id& id, const std::vector<Id>& pool) {
  if (id == pool.back())
    id = {};
}

// -- `steer` reaches values that the pools alone would miss -------------------

void steer(auto&) {}

void steer(set_setting& x) {
  use_pool(x.name, setting_names);
}

void steer(bind_identity& x) {
  allow_empty(x.user, users);
  allow_empty(x.replaces, users);
}

void steer(set_identity& x) {
  use_pool(x.before, identities);
  use_pool(x.after, identities);
}

void steer(finish_push& x) {
  allow_empty(x.conv, convs);
}

void steer(file_row& x) {
  allow_empty(x.conv, convs);
}

void steer(invite_row& x) {
  allow_empty(x.conv, convs);
  if (x.secret)
    x.code.resize(invite_id_size);
}

void steer(hook_row& x) {
  if (x.secret)
    x.token.resize(hook_id_size);
}

void steer(append_message& x) {
  if (!x.hook.empty())
    x.from = hook_author(hook_ids[x.from == ann ? 0 : 1]);
}

// -- `constrain` applies what every proposer guarantees -----------------------
// Before adding a rule, read all proposers of the command. A check that depends
// on stored rows is no guarantee, because the rows can change before the
// commit.

void constrain(auto&) {}

/// The id determines the kind.
void constrain(create_conversation& x) {
  x.kind = is_direct(x.conv) ? conv_kind::direct : conv_kind::group;
}

/// A client describes an upload, but cannot set its progress.
void constrain(file_row& x) {
  x = {.id = x.id,
       .owner = x.owner,
       .conv = x.conv,
       .size = x.size,
       .name = x.name,
       .type = x.type,
       .expires_ms = std::max(x.expires_ms, start_ms),
       .cid = x.cid};
}

/// The node cuts a stream's text out of the body, and computes the offset.
void constrain(append_message& x) {
  if (!x.stream)
    return;
  x.body = body_with("");
  x.stream->text_at = static_cast<std::uint32_t>(x.body.rfind('"'));
}

/// The protocol offers only the final statuses.
void constrain(close_message& x) {
  if (x.status == stream_status::open)
    x.status.reset();
}

/// See the checks in model/contract/rows.hpp.
void constrain(imported_message& x) {
  if (x.stream == stream_status::open)
    x.stream.reset();
  if (x.deleted_ms != 0) {
    x.pinned = false;
    x.files.clear();
  }
}

/// The user has just logged in with the old hash.
void constrain(rehash_password& x) {
  if (x.before.empty())
    x.before = texts[0];
}

/// Receipts are batched by their conversation's actor.
void constrain(advance_mark_batch& x) {
  for (auto& mark : x.marks)
    mark.conv = x.marks.front().conv;
}

// -- the generic part ---------------------------------------------------------

class field_filler {
public:
  field_filler(std::string_view bytes, std::vector<message_id>& ids)
    : rest_(bytes), ids_(ids) {}

  template <class T>
  void fill(T& x) {
    if constexpr (std::is_enum_v<T>) {
      unsigned first = 0;
      if constexpr (requires { T::first; })
        first = static_cast<unsigned>(T::first);
      x = static_cast<T>(
        first + take() % (static_cast<unsigned>(T::last) + 1 - first));
    } else if constexpr (std::is_integral_v<T>) {
      x = static_cast<T>(take_number());
    } else if constexpr (strong_id_type<T>) {
      typename T::rep value{};
      fill(value);
      x = T{value};
    } else {
      with_fields(x, [this](auto&... fields) { (this->fill(fields), ...); });
      apply_names(x);
      steer(x);
      constrain(x);
    }
  }

private:
  void fill(bool& x) { x ^= take() % 2 == 1; } // a zero keeps the default
  void fill(unix_ms& x) { x = pick(times); }
  void fill(std::string& x) { x = pick(texts); }
  void fill(user_id& x) { x = pick(users); }
  void fill(conv_id& x) { x = pick(convs); }
  void fill(file_id& x) { x = pick(files); }

  void fill(right_set& x) {
    const auto low = take();
    x = right_set(low | take() << 8) & all_rights;
  }

  void fill(message_id& x) {
    if (const auto n = take(); n % 4 == 3 && !ids_.empty())
      x = ids_[n / 4 % ids_.size()];
  }

  template <class T>
  void fill(std::optional<T>& x) {
    if (take() % 4 == 1)
      fill(x.emplace());
  }

  template <class T>
  void fill(std::vector<T>& x) {
    x = std::vector<T>(pick(std::array{0, 1, 0, 2, 0, 1, 0, 3}));
    for (auto& item : x)
      fill(item);
  }

  /// Each low bit selects a user. Rarely, there are so many more users that a
  /// group is about to count as large, or that deleting it takes several steps.
  void fill(std::vector<user_id>& x) {
    const auto bits = take();
    for (std::size_t i = 0; i < users.size(); ++i)
      if ((bits >> i) % 2 == 1)
        x.push_back(users[i]);
    std::size_t size = 0;
    if (bits == 0xA1)
      size = take() == 0xA1 ? limits::job_step_entries + 1
                            : limits::small_group_members_max - 1;
    while (x.size() < size)
      x.emplace_back("member" + std::to_string(x.size()));
    x = sorted_unique(std::move(x));
  }

  /// Some field names imply a format.
  void apply_names([[maybe_unused]] auto& x) {
#define IF_FIELD_EXISTS(...)                                                   \
  if constexpr (requires { __VA_ARGS__; })                                     \
  __VA_ARGS__
    IF_FIELD_EXISTS(use_pool(x.body, bodies));
    IF_FIELD_EXISTS(use_pool(x.code, codes));
    IF_FIELD_EXISTS(use_pool(x.hook, optional_texts));
    IF_FIELD_EXISTS(use_pool(x.hook_id, hook_ids));
    IF_FIELD_EXISTS(use_pool(x.identity, identities));
    IF_FIELD_EXISTS(use_pool(x.invite, optional_codes));
    IF_FIELD_EXISTS(use_pool(x.invite_id, invite_ids));
    IF_FIELD_EXISTS(use_pool(x.origin, optional_texts));
    IF_FIELD_EXISTS(use_pool(x.token, tokens));
    IF_FIELD_EXISTS(use_pool(x.type, media_types));
    IF_FIELD_EXISTS(use_pool(x.url, urls));
    IF_FIELD_EXISTS(allow_empty(x.adder, users));
    IF_FIELD_EXISTS(x.issuer = x.issuer == 2 ? key_issuer() : x.issuer);
    IF_FIELD_EXISTS(x.now_ms = x.now_ms == 0 ? start_ms : x.now_ms);
    IF_FIELD_EXISTS(x.id = x.id == file_id{} ? files[1] : x.id);
    IF_FIELD_EXISTS(x.target = next_seq(x.target));
    IF_FIELD_EXISTS(x.id = new_message_id());
#undef IF_FIELD_EXISTS
  }

  message_id new_message_id() {
    return ids_.emplace_back(snowflake::make(start_ms, {}, ids_.size()));
  }

  unsigned take() {
    if (rest_.empty())
      return 0;
    const auto byte = static_cast<unsigned char>(rest_.front());
    rest_.remove_prefix(1);
    return byte;
  }

  /// Most numbers are small, so that they match a seq, an epoch or a version.
  std::uint64_t take_number() {
    const auto n = take();
    if (n >= 250)
      return std::numeric_limits<std::uint64_t>::max() >> (n - 250) * 11;
    return n < 192 ? n % 8 : n - 192;
  }

  template <class Pool>
  typename Pool::value_type pick(const Pool& pool) {
    return pool[take() % pool.size()];
  }

  std::string_view rest_;
  std::vector<message_id>& ids_;
};

template <class... Commands>
bool fill_command(type_list<Commands...>, unsigned wire_id,
                  field_filler& filler, command& made) {
  return ((wire_id == Commands::wire_id
           && (filler.fill(made.emplace<Commands>()), true))
          || ...);
}

} // namespace

const std::vector<user_id>& user_pool() {
  return users;
}

const std::vector<conv_id>& conv_pool() {
  return convs;
}

std::optional<command> make_command(unsigned wire_id, std::string_view bytes,
                                    std::vector<message_id>& ids) {
  field_filler filler{bytes, ids};
  if (command made; fill_command(command::types{}, wire_id, filler, made))
    return made;
  return std::nullopt;
}

std::vector<command> make_setup(std::vector<message_id>& ids) {
  const auto message = [&](const user_id& from, const char* cid) {
    append_message made;
    field_filler{{}, ids}.fill(made);
    made.from = from;
    made.cid = cid;
    return made;
  };
  auto poll = message(ann, "poll");
  poll.buttons = button_set{.actions = {{"a", "A"}, {"b", "B"}}};
  auto reply = message(bob, "reply");
  reply.reply_to = message_seq{1};
  reply.is_thread_only = true;
  auto stream = message(ann, "stream");
  stream.stream.emplace();
  constrain(stream);
  return {
    create_user{ann, "Ann", "a", start_ms},
    put_user{.user = bob, .now_ms = start_ms},
    create_conversation{convs[0], conv_kind::group, ann, "Team",
                        sorted_unique({ann, bob}), start_ms},
    poll,
    reply,
    stream,
    begin_file{{files[1], ann, convs[0], 1, "a", media_types[0], start_ms}},
    start_storing{files[1], "a", start_ms},
    finish_storing{files[1], start_ms}};
}

} // namespace caucus::apply_fuzz
