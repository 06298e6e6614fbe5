// Helpers shared by the readers of all export formats.
#include "apps/caucus/import/chat_export.hpp"

#include "model/limits/directory.hpp"
#include "model/limits/imports.hpp"
#include "support/encoding/utf8.hpp"

namespace caucus::cli {

void chat_export::choose_topic(old_room& room, std::string_view topic,
                               std::string_view purpose) {
  const auto text = topic.empty() ? purpose : topic;
  room.topic = line_form(text, limits::topic_characters_max);
  if (room.topic != line_form(text, limits::topic_characters_max + 2))
    ++extras_left_out["topic text beyond the length limit"];
  if (!topic.empty() && !purpose.empty())
    ++extras_left_out["channel descriptions (the topic is imported instead)"];
}

bool chat_export::has_several_teams() const {
  std::set<std::string> teams;
  for (const auto& room : rooms)
    teams.insert(room.team);
  teams.erase("");
  return teams.size() > 1;
}

void line_list::add(std::string line) {
  if (++count <= limits::summary_lines_max)
    lines.push_back(std::move(line));
}

std::string make_label(std::string_view text, std::size_t max) {
  std::string label;
  while (!text.empty()) {
    const auto piece = first_piece(text);
    const bool is_control
      = piece.point < U' ' || (piece.point >= 0x7F && piece.point < 0xA0);
    const auto size = label.size();
    append_utf8(label, is_control ? U' ' : piece.point);
    if (label.size() > max) {
      label.resize(size);
      break;
    }
    text.remove_prefix(piece.size);
  }
  return shows_something(label) ? label : "";
}

void chat_export::assign_ids(const id_options& ids) {
  for (auto& line : users.assign_ids(ids.renames))
    changed_ids.add(std::move(line));
}

} // namespace caucus::cli
