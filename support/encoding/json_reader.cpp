// Validates JSON and reads values in place.
#include "support/encoding/json_reader.hpp"

#include "support/encoding/utf8.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <system_error>

namespace caucus {

namespace {

// A loop over `is_json_space` is faster than `find_first_of`, which calls
// `memchr` for each character.
constexpr bool is_json_space(char next) noexcept {
  return next == ' ' || next == '\n' || next == '\r' || next == '\t';
}

// -- validation ---------------------------------------------------------------

/// Validates the RFC 8259 grammar without recursion, because deeply nested
/// input could overflow the stack. Up to 15 levels need no heap allocation.
class checker {
public:
  checker(std::string_view text, std::size_t depth_max,
          json_flaws& flaws) noexcept
    : text_(text), depth_max_(depth_max), flaws_(flaws) {}

  expected<void, std::string_view> run() {
    space();
    if (value() && at_ == text_.size())
      return {};
    return unexpected{"invalid JSON"};
  }

private:
  [[nodiscard]] char peek() const noexcept {
    return at_ < text_.size() ? text_[at_] : '\0';
  }

  bool take(char wanted) noexcept {
    if (at_ == text_.size() || text_[at_] != wanted)
      return false;
    ++at_;
    return true;
  }

  bool word(std::string_view wanted) noexcept {
    if (text_.substr(at_, wanted.size()) != wanted)
      return false;
    at_ += wanted.size();
    return true;
  }

  void space() noexcept {
    while (is_json_space(peek()))
      ++at_;
  }

  /// Validates a value, including nested values and trailing whitespace.
  bool value() {
    for (;;) {
      if (peek() == '{' || peek() == '[') {
        open();
        if (peek() != open_.back()) {
          if (!key())
            return false;
          continue;
        }
      } else if (!scalar()) {
        return false;
      }
      for (space(); !open_.empty() && take(open_.back()); space())
        open_.pop_back();
      if (open_.empty())
        return true;
      if (!take(','))
        return false;
      space();
      if (!key())
        return false;
    }
  }

  void open() {
    open_.push_back(peek() == '{' ? '}' : ']');
    if (open_.size() == depth_max_ + 1)
      flaws_.push_back({at_, "nested too deeply"});
    ++at_;
    space();
  }

  /// Checks the key of an object's member. Does nothing inside an array.
  bool key() noexcept {
    if (open_.back() == ']')
      return true;
    if (!string())
      return false;
    space();
    if (!take(':'))
      return false;
    space();
    return true;
  }

  bool scalar() {
    switch (peek()) {
      case '"': return string();
      case 't': return word("true");
      case 'f': return word("false");
      case 'n': return word("null");
      default: return number();
    }
  }

  bool string() noexcept {
    if (!take('"'))
      return false;
    while (at_ < text_.size()) {
      auto c = static_cast<unsigned char>(text_[at_++]);
      if (c == '"')
        return true;
      if (c < 0x20 || (c == '\\' && !escape()))
        return false;
    }
    return false;
  }

  bool escape() noexcept {
    if (!take('u'))
      return at_ < text_.size()
             && std::string_view{"\"\\/bfnrt"}.find(text_[at_++])
                  != std::string_view::npos;
    for (int i = 0; i < 4; ++i, ++at_)
      if (std::isxdigit(static_cast<unsigned char>(peek())) == 0)
        return false;
    return true;
  }

  bool digits() noexcept {
    auto start = at_;
    while (peek() >= '0' && peek() <= '9')
      ++at_;
    return at_ != start;
  }

  /// Whether the number certainly fits in a double. Without an exponent, only a
  /// very long number is beyond a double's range.
  static bool is_safe(std::string_view number) noexcept {
    constexpr std::size_t digits_max = 300;
    return number.size() <= digits_max
           && number.find_first_of("eE") == std::string_view::npos;
  }

  bool number() {
    const auto start = at_;
    if (!number_text())
      return false;
    // Most parsers reject the whole document, or return infinity, if a number
    // is out of range. One such message would break every client that receives
    // it.
    double value = 0;
    if (!is_safe(text_.substr(start, at_ - start))
        && std::from_chars(text_.data() + start, text_.data() + at_, value).ec
             != std::errc{})
      flaws_.push_back({start, "a number is out of range"});
    return true;
  }

  bool number_text() noexcept {
    take('-');
    if (!take('0') && !digits())
      return false;
    if (take('.') && !digits())
      return false;
    if (take('e') || take('E')) {
      if (!take('+'))
        take('-');
      return digits();
    }
    return true;
  }

  std::string_view text_;
  std::size_t depth_max_;
  json_flaws& flaws_;
  std::size_t at_ = 0;
  std::string open_; // the closing bracket of each open value
};

// -- reading ------------------------------------------------------------------

std::string_view skip_space(std::string_view text) noexcept {
  while (!text.empty() && is_json_space(text.front()))
    text.remove_prefix(1);
  return text;
}

/// The size of the string at the start of `text`, with its quotes.
std::size_t string_size(std::string_view text) noexcept {
  for (auto quote = text.find('"', 1); quote != std::string_view::npos;
       quote = text.find('"', quote + 1)) {
    const auto backslashes = quote - 1 - text.find_last_not_of('\\', quote - 1);
    if (backslashes % 2 == 0) // the quote is not escaped
      return quote + 1;
  }
  return text.size();
}

/// The size of the number, `true`, `false` or `null` at the start of `text`.
std::size_t literal_size(std::string_view text) noexcept {
  const auto end = std::ranges::find_if(text, [](char next) {
    return next == ',' || next == ']' || next == '}' || is_json_space(next);
  });
  return static_cast<std::size_t>(end - text.begin());
}

/// The size of the object or array at the start of `text`.
std::size_t container_size(std::string_view text) noexcept {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size();) {
    auto c = text[at];
    if (c == '"') {
      at += string_size(text.substr(at));
      continue;
    }
    ++at;
    if (c == '{' || c == '[')
      ++depth;
    else if ((c == '}' || c == ']') && --depth == 0)
      return at;
  }
  return text.size();
}

json_value first_value(std::string_view text) noexcept {
  switch (text.empty() ? 'n' : text.front()) {
    case '{': return {json_kind::object, text.substr(0, container_size(text))};
    case '[': return {json_kind::array, text.substr(0, container_size(text))};
    case '"': return {json_kind::string, text.substr(0, string_size(text))};
    default: break;
  }
  auto raw = text.substr(0, literal_size(text));
  if (raw == "true" || raw == "false")
    return {json_kind::boolean, raw};
  if (raw == "null")
    return {json_kind::null, raw};
  return {json_kind::number, raw};
}

char32_t hex4(std::string_view raw) noexcept {
  return parse_number<unsigned>({raw.data(), 4}, 16).value_or(0);
}

/// A decoded escape sequence.
struct escape {
  std::size_t size = 2;
  char32_t point = 0;
  bool whole = true; // false: half of a surrogate pair
};

/// Reads the escape at the start of `raw`.
escape read_escape(std::string_view raw) noexcept {
  switch (raw[1]) {
    case 'b': return {2, U'\b'};
    case 'f': return {2, U'\f'};
    case 'n': return {2, U'\n'};
    case 'r': return {2, U'\r'};
    case 't': return {2, U'\t'};
    case 'u': break;
    default: return {2, static_cast<unsigned char>(raw[1])};
  }
  const auto unit = hex4(raw.substr(2));
  if (unit < 0xD800 || unit > 0xDFFF)
    return {6, unit};
  if (unit < 0xDC00 && raw.substr(6, 2) == "\\u")
    if (const auto low = hex4(raw.substr(8)); low >= 0xDC00 && low <= 0xDFFF)
      return {12, 0x10000 + ((unit - 0xD800) << 10) + (low - 0xDC00)};
  return {6, 0xFFFD, false};
}

} // namespace

expected<void, std::string_view>
validate_json(std::string_view text, std::size_t depth_max, json_flaws& flaws) {
  return checker{text, depth_max, flaws}.run();
}

expected<void, std::string_view> validate_json(std::string_view text,
                                               std::size_t depth_max) {
  json_flaws flaws;
  const auto valid = validate_json(text, depth_max, flaws);
  if (valid && !flaws.empty())
    return unexpected{flaws.front().why};
  return valid;
}

json_value json_root(std::string_view text) noexcept {
  text = skip_space(text);
  text = text.substr(0, text.find_last_not_of(" \n\r\t") + 1);
  // Nothing follows the value, so there is no need to look for its end.
  switch (text.empty() ? 'n' : text.front()) {
    case '{': return {json_kind::object, text};
    case '[': return {json_kind::array, text};
    default: return first_value(text);
  }
}

json_walk::json_walk(json_value container) noexcept
  : keyed_(container.kind == json_kind::object) {
  if (keyed_ || container.kind == json_kind::array)
    rest_ = skip_space(container.raw.substr(1));
}

bool json_walk::next() noexcept {
  if (rest_.empty() || rest_.front() == ']' || rest_.front() == '}')
    return false;
  if (keyed_) {
    auto size = string_size(rest_);
    key_ = rest_.substr(1, size - 2);
    rest_ = skip_space(rest_.substr(size));
    rest_ = skip_space(rest_.substr(1)); // the colon
  }
  value_ = first_value(rest_);
  rest_ = skip_space(rest_.substr(value_.raw.size()));
  if (!rest_.empty() && rest_.front() == ',')
    rest_ = skip_space(rest_.substr(1));
  return true;
}

bool json_whole(std::string_view json) noexcept {
  if (!valid_utf8(json))
    return false;
  for (auto at = json.find('\\'); at != std::string_view::npos;) {
    const auto found = read_escape(json.substr(at));
    if (!found.whole)
      return false;
    at = json.find('\\', at + found.size);
  }
  return true;
}

std::string json_sanitized(std::string_view json) {
  if (json_whole(json))
    return std::string{json};
  std::string result;
  while (!json.empty()) {
    auto piece = first_piece(json);
    if (json.front() == '\\') {
      const auto found = read_escape(json);
      piece = {found.size, found.whole};
    }
    if (piece.whole)
      result.append(json.substr(0, piece.size));
    else
      append_utf8(result, U'\uFFFD');
    json.remove_prefix(piece.size);
  }
  return result;
}

bool json_repeats_key(json_value value) {
  std::vector<std::string> keys;
  for (json_walk walk{value}; walk.next();) {
    if (json_repeats_key(walk.value()))
      return true;
    if (value.kind == json_kind::object)
      keys.push_back(json_unescape(walk.key()));
  }
  std::ranges::sort(keys);
  return std::ranges::adjacent_find(keys) != keys.end();
}

std::string json_unescape(std::string_view raw) {
  std::string result;
  result.reserve(raw.size());
  while (!raw.empty()) {
    auto plain = std::min(raw.find('\\'), raw.size());
    result.append(raw.substr(0, plain));
    raw.remove_prefix(plain);
    if (raw.empty())
      break;
    const auto found = read_escape(raw);
    append_utf8(result, found.point);
    raw.remove_prefix(found.size);
  }
  return result;
}

bool json_key_is(std::string_view raw_key, std::string_view name) {
  if (raw_key == name)
    return true;
  // An escape such as `\u0041` is longer than its character, by at most a
  // factor of 6. The length checks therefore avoid decoding most keys.
  constexpr std::size_t escape_bytes = 6;
  return raw_key.size() > name.size()
         && raw_key.size() <= escape_bytes * name.size()
         && raw_key.find('\\') != std::string_view::npos
         && json_unescape(raw_key) == name;
}

std::optional<std::string> json_string(json_value value) {
  if (value.kind != json_kind::string)
    return std::nullopt;
  return json_unescape(value.raw.substr(1, value.raw.size() - 2));
}

std::optional<std::uint64_t> json_uint(json_value value) noexcept {
  if (value.kind != json_kind::number)
    return std::nullopt;
  return parse_number<std::uint64_t>(value.raw);
}

std::optional<bool> json_bool(json_value value) noexcept {
  if (value.kind != json_kind::boolean)
    return std::nullopt;
  return value.raw == "true";
}

} // namespace caucus
