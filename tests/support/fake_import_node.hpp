// A node in memory that knows the commands of `caucus import`. It throws
// std::logic_error for a request that a real node would not read.
#pragma once

#include "cli/import/importer.hpp"
#include "model/limits.hpp"
#include "net/frame_codec.hpp"
#include "net/json_view.hpp"
#include "net/json_writer.hpp"

#include <algorithm>
#include <stdexcept>

namespace caucus::test {

class fake_import_node {
public:
  using json_view = net::json_view;
  using texts = std::vector<std::string>;

  struct account {
    std::string origin{};
    std::string name{};
    bool disabled = false;
    std::string password_hash{};
    std::string role = "member";
    bool claimed = false;
  };

  struct message {
    std::string from, cid, text, body;
  };

  struct conversation {
    std::string title{};
    std::set<std::string> members{};
    texts owners{};
    std::vector<message> messages{};
    std::string data = "{}";
  };

  cli::import_summary run(cli::chat_export& from,
                          const std::set<std::string>& existing_users = {}) {
    calls.clear();
    return cli::import_history(
      from, existing_users,
      [this](const std::string& commands) { return answer_all(commands); },
      [] {});
  }

  /// `from: text` for each message.
  [[nodiscard]] texts history(const std::string& conv) const {
    texts lines;
    for (const auto& one : conversations.at(conv).messages)
      lines.push_back(one.from + ": " + one.text);
    return lines;
  }

  std::map<std::string, account> users;
  std::map<std::string, conversation> conversations;
  std::map<std::string, int> calls; // of the last run, by op
  /// Runs before each command. Returns an error code to refuse it.
  std::function<std::string(const std::string& op)> intercept
    = [](const std::string&) { return ""; };

private:
  static std::string refuse(const std::string& code) {
    return R"({"err":{"code":")" + code + R"(","text":"no"}})";
  }

  template <class Write>
  static std::string accept(Write write) {
    std::string answer{'{'};
    net::json_fields put{answer};
    put.object("ok", [&] { write(put); });
    return answer + '}';
  }

  std::string answer_all(const std::string& commands) {
    if (commands.size() > limits::http_body_bytes_max)
      throw std::logic_error{"a request is too large"};
    for (const auto& command : net::decode_frame(commands))
      if (const auto* bad = std::get_if<frame::bad_command>(&command))
        throw std::logic_error{net::encode_failure({}, {bad->code, bad->text})};
    std::string answers;
    for (const auto command : json_view::parse(commands))
      answers += (answers.empty() ? "" : ",") + answer(command);
    return '[' + answers + ']';
  }

  std::string answer(json_view command) {
    const auto op = command["op"].text();
    ++calls[op];
    if (const auto code = intercept(op); !code.empty())
      return refuse(code);
    if (!command["as"].is_null())
      throw std::logic_error{"the import must act as the service"};
    if (op == "user.info")
      return show_user(command["user"].text());
    if (op == "user.put")
      return put_user(command);
    if (op == "conv.put")
      return put_conversation(command);
    if (!conversations.contains(command["conv"].text()))
      return refuse("conv_not_found");
    auto& conv = conversations.at(command["conv"].text());
    if (op == "conv.info")
      return accept([&](auto& put) { put("data", net::raw_json{conv.data}); });
    if (op == "msg.history")
      return show_page(conv, command);
    conv.owners.resize(op == "conv.update" ? 0 : conv.owners.size());
    for (const auto owner : command["members"])
      conv.owners.push_back(owner.text());
    for (const auto one : command["messages"])
      conv.messages.push_back({one["from"].text(), one["cid"].text(),
                               one["body"]["text"].text(),
                               std::string{one["body"].raw()}});
    return R"({"ok":{}})";
  }

  std::string show_user(const std::string& user) const {
    const auto found = users.find(user);
    if (found == users.end())
      return refuse("user_not_found");
    return accept([&](auto& put) {
      put("origin", found->second.origin);
      put("role", found->second.role);
      put("claimed", found->second.claimed);
    });
  }

  std::string put_user(json_view command) {
    const auto origin = command["origin"].text();
    const auto added = users.emplace(command["user"].text(), account{origin});
    auto& user = added.first->second;
    if (user.origin != origin)
      return refuse("conflict");
    user.name = command["name"].text();
    user.disabled = command["disabled"].is_true();
    user.password_hash = command["password_hash"].text();
    return accept([&](auto& put) { put("is_new", added.second); });
  }

  std::string put_conversation(json_view command) {
    const auto added = conversations.try_emplace(command["conv"].text());
    auto& conv = added.first->second;
    conv.title = command["title"].text();
    if (!command["data"].is_null())
      conv.data = command["data"].raw();
    for (const auto member : command["members"])
      conv.members.insert(member.text());
    if (conv.members.size() > limits::members_max)
      throw std::logic_error{"a group is too large"};
    return accept([&](auto& put) { put("created", added.second); });
  }

  static std::string show_page(const conversation& conv, json_view command) {
    const auto end
      = command["before"].number().value_or(conv.messages.size() + 1);
    const auto first
      = end - std::min<std::uint64_t>(end - 1, limits::history_page_max);
    std::vector<std::uint64_t> places;
    for (auto seq = first; seq < end; ++seq)
      places.push_back(seq);
    return accept([&](auto& put) {
      put("more", first > 1);
      put.list("messages", places, [&](auto& field, std::uint64_t seq) {
        field("seq", seq);
        field("from", conv.messages[seq - 1].from);
        field("cid", conv.messages[seq - 1].cid);
      });
    });
  }
};

/// Files for `open_slack`, by their names.
inline cli::file_source files_of(std::map<std::string, std::string> files) {
  cli::file_source source;
  std::vector<std::string> contents;
  for (auto& [name, content] : files) {
    source.names.push_back(name);
    contents.push_back(std::move(content));
  }
  source.read = [contents](std::size_t file) { return contents.at(file); };
  return source;
}

} // namespace caucus::test
