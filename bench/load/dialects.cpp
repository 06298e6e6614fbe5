// The protocols of Caucus and of the servers in bench/peers.
#include "apps/caucus/load/client.hpp"
#include "bench/load/dialect.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <unistd.h>
#include <vector>

namespace caucus::bench {

namespace {

using cli::number_after;

bool has(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// The body of a message as JSON.
std::string body_of(std::uint64_t number, const std::string& padding) {
  return R"({"n":)" + std::to_string(number) + R"(,"pad":")" + padding
         + R"("})";
}

/// Implements docs/reference/protocol.md, for `caucusd` and `caucus-redis`.
class caucus_dialect final : public dialect {
public:
  cli::dialing how() const override { return {}; }

  void prepare(const cli::target& where, std::size_t connections) override {
    // Connections share accounts, because each account costs two password
    // hashes.
    accounts_ = cli::make_accounts(where, "room",
                                   std::min<std::size_t>(connections, 100),
                                   std::chrono::seconds{60});
  }

  void open(std::size_t connection, room_events& room) override {
    room.send(connection, R"({"op":"hello","rid":1,"token":")"
                            + accounts_[connection % accounts_.size()].token
                            + R"("})");
  }

  bool gathered(room_events& room) override {
    std::string members;
    for (const auto& each : accounts_)
      members += (members.empty() ? "\"" : ",\"") + each.user + '"';
    room.send(0, R"({"op":"conv.create","rid":2,"kind":"group","members":[)"
                   + members + "]}");
    return true;
  }

  void read(std::size_t connection, std::string_view frame,
            room_events& room) override {
    using kind = cli::frame_item::kind;
    for (cli::frame_item item; cli::take_item(frame, item);) {
      if (item.type == kind::message)
        room.on_message(connection, number_after(item.text, R"({"n")"));
      else if (item.type == kind::failure)
        room.on_error(item.text);
      else if (item.rid >= first_rid)
        room.on_acknowledged(item.rid - first_rid);
      else if (item.type == kind::reply)
        room.on_joined(); // response to `hello` or `conv.create`
      if (item.rid == 2)
        conv_ = cli::string_after(item.text, R"("conv")");
    }
  }

  std::string message(std::uint64_t number,
                      const std::string& padding) override {
    return R"({"op":"msg.send","rid":)" + std::to_string(first_rid + number)
           + R"(,"conv":")" + conv_ + R"(","cid":")" + std::to_string(number)
           + R"(","body":)" + body_of(number, padding) + '}';
  }

private:
  static constexpr std::uint64_t first_rid = 10; // request ID of message 0

  std::vector<cli::account> accounts_;
  std::string conv_;
};

/// Centrifugo's JSON protocol: one line per command or response.
class centrifugo_dialect final : public dialect {
public:
  cli::dialing how() const override {
    return {.path = "/connection/websocket",
            .subprotocol = {},
            .separator = "\n",
            .binary = false};
  }

  void open(std::size_t connection, room_events& room) override {
    room.send(connection, R"({"id":1,"connect":{}})");
    room.send(connection, R"({"id":2,"subscribe":{"channel":"room"}})");
  }

  void read(std::size_t connection, std::string_view frame,
            room_events& room) override {
    while (!frame.empty()) {
      const auto line = frame.substr(0, frame.find('\n'));
      frame.remove_prefix(std::min(frame.size(), line.size() + 1));
      read_line(connection, line, room);
    }
  }

  std::string message(std::uint64_t number,
                      const std::string& padding) override {
    return R"({"id":)" + std::to_string(first_id + number)
           + R"(,"publish":{"channel":"room","data":)"
           + body_of(number, padding) + "}}";
  }

private:
  static constexpr std::uint64_t first_id = 10; // request ID of message 0

  static void read_line(std::size_t connection, std::string_view line,
                        room_events& room) {
    if (line == "{}")
      return room.send(connection, "{}"); // answers a ping
    if (line.starts_with(R"({"push":)")) {
      if (has(line, R"("pub":)"))
        room.on_message(connection, number_after(line, R"("n")"));
      return;
    }
    if (has(line, R"("error":)"))
      return room.on_error(line);
    const auto id = number_after(line, R"("id")");
    if (id == 2)
      room.on_joined();
    else if (id >= first_id)
      room.on_acknowledged(id - first_id);
  }
};

/// The NATS protocol over a WebSocket. Each payload follows a text line that
/// gives its length, and both may span WebSocket messages. With `durable`,
/// messages go to a JetStream stream, which acknowledges each one.
class nats_dialect final : public dialect {
public:
  explicit nats_dialect(bool durable) : durable_(durable) {}

  cli::dialing how() const override {
    return {.path = "/", .subprotocol = {}, .separator = "", .binary = true};
  }

  void prepare(const cli::target&, std::size_t connections) override {
    rest_.resize(connections);
  }

  /// The PONG proves that the server has handled all that came before the PING.
  void open(std::size_t connection, room_events& room) override {
    std::string words = "CONNECT {\"verbose\":false,\"pedantic\":false}\r\n"
                        "SUB room 1\r\n";
    if (durable_)
      words += "SUB ack." + std::to_string(connection) + ".* 2\r\n";
    if (durable_ && connection == 0)
      words += publish(
        "$JS.API.STREAM.CREATE.room ack.0.stream",
        R"({"name":"room","subjects":["room"],"storage":"file","num_replicas":1})");
    room.send(connection, words + "PING\r\n");
  }

  void read(std::size_t connection, std::string_view frame,
            room_events& room) override {
    auto& rest = rest_[connection];
    rest += frame;
    std::string_view text = rest;
    while (const auto taken = read_one(connection, text, room))
      text.remove_prefix(taken);
    rest.erase(0, rest.size() - text.size());
  }

  std::string message(std::uint64_t number,
                      const std::string& padding) override {
    // Connection 0 receives all acknowledgements, on behalf of every sender.
    return publish(durable_ ? "room ack.0." + std::to_string(number) : "room",
                   body_of(number, padding));
  }

private:
  static std::string publish(const std::string& subject,
                             const std::string& payload) {
    return "PUB " + subject + ' ' + std::to_string(payload.size()) + "\r\n"
           + payload + "\r\n";
  }

  /// Returns how many bytes it has consumed; 0: the command is incomplete.
  static std::size_t read_one(std::size_t connection, std::string_view text,
                              room_events& room) {
    constexpr std::string_view line_end = "\r\n";
    const auto end = text.find(line_end);
    if (end == std::string_view::npos)
      return 0;
    const auto line = text.substr(0, end);
    const auto behind = end + line_end.size();
    if (!line.starts_with("MSG ")) {
      if (line == "PING")
        room.send(connection, "PONG\r\n");
      else if (line == "PONG")
        room.on_joined();
      else if (line.starts_with("-ERR"))
        room.on_error(line);
      return behind;
    }
    const auto size = leading_number(line.substr(line.rfind(' ') + 1));
    if (text.size() < behind + size + line_end.size())
      return 0;
    read_message(connection, line, text.substr(behind, size), room);
    return behind + size + line_end.size();
  }

  static void read_message(std::size_t connection, std::string_view line,
                           std::string_view payload, room_events& room) {
    if (line.starts_with("MSG room "))
      return room.on_message(connection, number_after(payload, R"("n")"));
    if (has(payload, R"("error")"))
      return room.on_error(payload);
    const auto subject = line.substr(4, line.find(' ', 4) - 4);
    const auto number = subject.substr(subject.rfind('.') + 1);
    if (number != "stream") // ignore the response to STREAM.CREATE
      room.on_acknowledged(leading_number(number));
  }

  bool durable_;
  std::vector<std::string> rest_; // incomplete input, per connection
};

/// Engine.IO 4 and Socket.IO 5 in text frames: one or two digits for the kind
/// of packet, an optional number, then JSON. The events are those of
/// peers/socketio.mjs.
class socketio_dialect final : public dialect {
public:
  cli::dialing how() const override {
    return {.path = "/socket.io/?EIO=4&transport=websocket",
            .subprotocol = {},
            .separator = {},
            .binary = false};
  }

  void open(std::size_t, room_events&) override {} // the server speaks first

  void read(std::size_t connection, std::string_view frame,
            room_events& room) override {
    if (frame.starts_with("42")) // an event
      room.on_message(connection, number_after(frame, R"("n")"));
    else if (frame.starts_with("43")) // an ack, with the message number
      room.on_acknowledged(leading_number(frame.substr(2)));
    else if (frame.starts_with("44"))
      room.on_error(frame);
    else if (frame.starts_with("40"))
      room.on_joined(); // the server adds every client to the room
    else if (frame.starts_with("0"))
      room.send(connection, "40");
    else if (frame.starts_with("2"))
      room.send(connection, "3"); // answers a ping
  }

  std::string message(std::uint64_t number,
                      const std::string& padding) override {
    return "42" + std::to_string(number) + R"(["say",)"
           + body_of(number, padding) + ']';
  }
};

/// XMPP over a WebSocket (RFC 7395), with one stanza per message. Each client
/// logs in anonymously and joins one group chat (XEP-0045), which has no
/// acknowledgements.
class xmpp_dialect final : public dialect {
public:
  cli::dialing how() const override {
    return {.path = "/websocket",
            .subprotocol = "xmpp",
            .separator = {},
            .binary = false};
  }

  void open(std::size_t connection, room_events& room) override {
    room.send(
      connection,
      R"(<open xmlns="urn:ietf:params:xml:ns:xmpp-framing" to="localhost" version="1.0"/>)");
  }

  void read(std::size_t connection, std::string_view frame,
            room_events& room) override {
    if (frame.starts_with("<message")) {
      // Ignore the room subject, which each new member receives as a message.
      if (has(frame, "n=") && has(frame, "<body"))
        room.on_message(connection,
                        number_after(frame.substr(frame.find("<body")), "n="));
    } else if (has(frame, "<failure") || has(frame, "type='error'")
               || has(frame, "type=\"error\"")) {
      room.on_error(frame);
    } else if (has(frame, "ANONYMOUS")) {
      room.send(connection, R"(<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" )"
                            R"(mechanism="ANONYMOUS"/>)");
    } else if (frame.starts_with("<success")) {
      open(connection, room);
    } else if (has(frame, "xmpp-bind") && has(frame, "features")) {
      room.send(connection,
                R"(<iq type="set" id="bind" xmlns="jabber:client">)"
                R"(<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>)");
    } else if (frame.starts_with("<iq") && has(frame, "bind")) {
      room.send(connection,
                R"(<presence xmlns="jabber:client" to=")" + room_ + "/u"
                  + std::to_string(connection)
                  + R"("><x xmlns="http://jabber.org/protocol/muc">)"
                    R"(<history maxstanzas="0"/></x></presence>)");
    } else if (frame.starts_with("<presence")
               && (has(frame, "code='110'") || has(frame, R"(code="110")"))) {
      room.on_joined(); // code 110: this is our own presence
    }
  }

  std::string message(std::uint64_t number,
                      const std::string& padding) override {
    return R"(<message xmlns="jabber:client" type="groupchat" to=")" + room_
           + R"("><body>n=)" + std::to_string(number) + ' ' + padding
           + "</body></message>";
  }

private:
  /// Each run has a new room, because the old one may still have members.
  std::string room_
    = "room" + std::to_string(::getpid()) + "@conference.localhost";
};

} // namespace

std::unique_ptr<dialect> dialect_of(std::string_view name) {
  if (name == "caucus")
    return std::make_unique<caucus_dialect>();
  if (name == "centrifugo")
    return std::make_unique<centrifugo_dialect>();
  if (name == "nats" || name == "jetstream")
    return std::make_unique<nats_dialect>(name == "jetstream");
  if (name == "socketio")
    return std::make_unique<socketio_dialect>();
  if (name == "xmpp")
    return std::make_unique<xmpp_dialect>();
  return nullptr;
}

} // namespace caucus::bench
