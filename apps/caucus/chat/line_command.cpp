// Parses what the user enters.
#include "apps/caucus/chat/line_command.hpp"

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <utility>

namespace caucus::cli::chat {

namespace {

struct known_command {
  std::string_view name;
  verb action;
  std::string_view usage; // also the grammar for `read_arguments`
  std::string_view help;
};

constexpr known_command commands[]{
  {"list", verb::list, "[all]", "List your recent conversations, or all"},
  {"open", verb::open, "NAME|NUMBER|CONV", "Switch to a conversation"},
  {"history", verb::history, "[N]", "Show N older messages"},
  {"who", verb::who, "", "List members and their presence"},
  {"reply", verb::reply, "SEQ TEXT", "Reply to a message"},
  {"edit", verb::edit, "SEQ TEXT", "Edit your message"},
  {"delete", verb::erase, "SEQ", "Delete a message"},
  {"stop", verb::stop, "SEQ", "Stop a streaming message"},
  {"react", verb::react, "SEQ EMOJI", "Add a reaction"},
  {"unreact", verb::unreact, "SEQ EMOJI", "Remove a reaction"},
  {"pin", verb::pin, "SEQ", "Pin a message"},
  {"unpin", verb::unpin, "SEQ", "Unpin a message"},
  {"pins", verb::pins, "", "List pinned messages, newest first"},
  {"dm", verb::direct, "USER", "Open a direct conversation"},
  {"new", verb::group, "group TITLE [USER...]",
   "Create a group; \"quote\" a title with spaces"},
  {"add", verb::add, "USER...", "Add users to the group"},
  {"remove", verb::remove, "USER...", "Remove users from the group"},
  {"join", verb::join, "CONV", "Join a public group"},
  {"leave", verb::leave, "", "Leave the group"},
  {"title", verb::title, "TEXT", "Rename the group"},
  {"access", verb::access, "open|closed",
   "Make the group public (open) or private (closed)"},
  {"role", verb::role, "USER owner|admin|member", "Change a member's role"},
  {"status", verb::status, "online|away|busy|invisible", "Set your status"},
  {"help", verb::help, "", "Show this help"},
  {"quit", verb::quit, "", "Quit"},
};

/// Removes the first word from `rest`. A quoted word may contain spaces.
std::string take_word(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  const auto quoted = rest.starts_with('"');
  if (quoted)
    rest.remove_prefix(1);
  const auto end = std::min(rest.find(quoted ? '"' : ' '), rest.size());
  std::string word{rest.substr(0, end)};
  rest.remove_prefix(end);
  if (quoted && !rest.empty())
    rest.remove_prefix(1);
  rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
  return word;
}

/// Removes a number from `rest`. Returns 0 if there is none.
std::uint64_t take_number(std::string_view& rest) {
  auto word = take_word(rest);
  if (word.starts_with('#')) // accept `#12`, the form in which seqs are shown
    word.erase(0, 1);
  return parse_number<std::uint64_t>(word).value_or(0);
}

/// Whether `word` is in the `|`-separated list `choices`.
bool is_one_of(const std::string& choices, const std::string& word) {
  return word.find('|') == word.npos
         && ('|' + choices + '|').find('|' + word + '|') != word.npos;
}

/// Parses one argument. `kind` is its token in the usage string: upper case is
/// a placeholder, and lower case lists the choices. Returns false if invalid.
bool read_argument(const std::string& kind, std::string_view& rest,
                   line_command& into) {
  if (kind == "SEQ" || kind == "[N]") {
    into.number = take_number(rest);
    return into.number > 0;
  }
  if (kind == "USER" || kind == "USER..." || kind == "[USER...]") {
    do {
      into.words.push_back(take_word(rest));
      if (!valid_user_id(into.words.back()))
        return false;
    } while (!rest.empty() && kind != "USER");
    return true;
  }
  if (kind == "TITLE") {
    into.text = take_word(rest);
    return !into.text.empty();
  }
  if (kind == "[all]") {
    into.text = take_word(rest);
    return into.text == "all";
  }
  if (kind.front() >= 'a') {
    into.text = take_word(rest);
    return is_one_of(kind, into.text);
  }
  into.text = std::exchange(rest, {});
  return true;
}

bool read_arguments(std::string_view usage, std::string_view rest,
                    line_command& into) {
  while (!usage.empty()) {
    const auto kind = take_word(usage);
    if (rest.empty())
      return kind.starts_with('[');
    if (!read_argument(kind, rest, into))
      return false;
  }
  return rest.empty();
}

std::string usage_of(const known_command& known) {
  auto text = '/' + std::string{known.name};
  if (!known.usage.empty())
    text += ' ' + std::string{known.usage};
  return text;
}

bool is_command(std::string_view line) {
  return line.starts_with('/') && !line.starts_with("//");
}

/// The text between the slash and the first space, so `/ quit` has no name.
std::string_view name_of_command(std::string_view line) {
  return line.substr(0, line.find(' ')).substr(1);
}

/// Finds the table entry for a line such as `/open club`. Returns
/// `std::end(commands)` for an unknown command.
const known_command* find_command(std::string_view line) {
  return std::ranges::find(commands, name_of_command(line),
                           &known_command::name);
}

} // namespace

line_command read_line(std::string_view line) {
  if (line.find_first_not_of(' ') == line.npos)
    return {};
  if (!line.starts_with('/'))
    return {.action = verb::send, .text = std::string{line}};
  if (!is_command(line))
    return {.action = verb::send, .text = std::string{line.substr(1)}};
  const std::string name{name_of_command(line)};
  const auto* const known = find_command(line);
  line.remove_prefix(1 + name.size());
  while (line.starts_with(' '))
    line.remove_prefix(1);
  while (line.ends_with(' '))
    line.remove_suffix(1);
  if (known == std::end(commands))
    return {.action = verb::wrong,
            .text = "unknown command /" + name + "; see /help"};
  line_command made{.action = known->action};
  if (!read_arguments(known->usage, line, made))
    return {.action = verb::wrong, .text = "usage: " + usage_of(*known)};
  return made;
}

bool may_open_conversation(std::string_view line) {
  if (!is_command(line))
    return false;
  const auto* const known = find_command(line);
  return known == std::end(commands) || known->action == verb::open
         || known->action == verb::direct || known->action == verb::group
         || known->action == verb::join;
}

std::vector<std::string> help_lines() {
  std::vector<std::string> lines;
  for (const auto& one : commands) {
    auto usage = usage_of(one);
    usage.resize(std::max<std::size_t>(usage.size(), 30), ' ');
    lines.push_back(usage + ' ' + std::string{one.help});
  }
  lines.emplace_back("Any other line is sent as a message; //text sends /text");
  return lines;
}

} // namespace caucus::cli::chat
