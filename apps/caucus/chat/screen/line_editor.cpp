// Edits the line that the user is typing.
#include "apps/caucus/chat/screen/line_editor.hpp"

#include "apps/caucus/chat/safe_text.hpp"
#include "support/scripts.hpp"

#include <algorithm>
#include <utility>

namespace caucus::cli::chat {

bool line_editor::insert(char32_t point) {
  if (text_.size() >= points_max)
    return false;
  const bool is_control = point < 0x20 || (point >= 0x7F && point < 0xA0);
  if (!is_control || point == U'\n' || point == U'\t')
    text_.insert(at_++, 1, point);
  return true;
}

void line_editor::press(key pressed) {
  switch (pressed) {
    case key::left: at_ -= at_ > 0 ? 1 : 0; return;
    case key::right: at_ += at_ < text_.size() ? 1 : 0; return;
    case key::home: at_ = 0; return;
    case key::end: at_ = text_.size(); return;
    case key::backspace:
      if (at_ > 0)
        text_.erase(--at_, 1);
      return;
    case key::erase:
      if (at_ < text_.size())
        text_.erase(at_, 1);
      return;
    case key::erase_word: return erase_word();
    case key::erase_all:
      text_.clear();
      at_ = 0;
      return;
    case key::erase_rest: text_.erase(at_); return;
    case key::older:
      if (recalled_ > 0)
        recall(recalled_ - 1);
      return;
    case key::newer:
      if (recalled_ < past_.size())
        recall(recalled_ + 1);
      return;
    default: return;
  }
}

void line_editor::erase_word() {
  const auto end = at_;
  while (at_ > 0 && text_[at_ - 1] == U' ')
    --at_;
  while (at_ > 0 && text_[at_ - 1] != U' ')
    --at_;
  text_.erase(at_, end - at_);
}

void line_editor::recall(std::size_t which) {
  if (recalled_ == past_.size())
    unfinished_ = text_;
  recalled_ = which;
  text_ = which == past_.size() ? unfinished_ : past_[which];
  at_ = text_.size();
}

std::string line_editor::enter() {
  auto entered = encode_utf8(text_);
  if (!text_.empty() && (past_.empty() || past_.back() != text_))
    past_.push_back(std::move(text_));
  if (past_.size() > past_max)
    past_.pop_front();
  text_.clear();
  at_ = 0;
  recalled_ = past_.size();
  return entered;
}

std::string line_editor::text() const {
  return encode_utf8(text_);
}

shown_line line_editor::window(std::size_t columns) const {
  columns = std::max<std::size_t>(columns, 2);
  const auto shown = code_points(safe_text(text())); // same length as `text_`
  const std::u32string_view all{shown};
  // The cursor needs its own column after the last character.
  auto begin = at_;
  for (std::size_t width = 0;
       begin > 0 && (width += width_of(all.substr(begin - 1, 1))) < columns;)
    --begin;
  return {.text = cut_to(encode_utf8(all.substr(begin)), columns),
          .cursor = width_of(all.substr(begin, at_ - begin))};
}

} // namespace caucus::cli::chat
