// Reads and writes CBOR without recursion, because deeply nested client input
// could overflow the stack.
#include "support/encoding/cbor.hpp"

#include "support/bytes.hpp"
#include "support/encoding/json_writer.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <optional>
#include <vector>

namespace caucus {

namespace {

/// Major types and additional information of RFC 8949, section 3.
enum type : unsigned { positive, negative, bytes, text, array, map, tag, rest };
constexpr unsigned indefinite = 31;

struct head {
  unsigned type = 0;
  unsigned info = 0;
  std::uint64_t number = 0;
};

// -- reading ------------------------------------------------------------------

/// Decodes a half-precision number (RFC 8949, appendix D).
double half_float(std::uint64_t bits) noexcept {
  const auto fraction = static_cast<double>(bits & 0x3FF);
  const auto exponent = static_cast<int>(bits >> 10 & 0x1F);
  auto size = std::numeric_limits<double>::infinity(); // or NaN: both invalid
  if (exponent == 0)
    size = std::ldexp(fraction, -24);
  else if (exponent != 31)
    size = std::ldexp(fraction + 1024, exponent - 25);
  return (bits & 0x8000) == 0 ? size : -size;
}

class reader {
public:
  reader(std::string_view in, std::size_t depth_max, std::string& out,
         json_flaws& flaws) noexcept
    : in_(in), depth_max_(depth_max), out_(out), flaws_(flaws) {}

  expected<void, std::string_view> run() {
    do {
      if (!value())
        return unexpected{"invalid CBOR"};
    } while (!open_.empty());
    if (!in_.empty())
      return unexpected{"trailing bytes after the CBOR value"};
    return {};
  }

private:
  static constexpr auto endless = std::numeric_limits<std::uint64_t>::max();

  /// An array, a map or a tag that is still open.
  struct container {
    unsigned type;
    std::uint64_t size;     // item count including map keys, or `endless`
    std::uint64_t done = 0; // items read
  };

  /// A CBOR value with no JSON equivalent. Once it has been parsed, its output
  /// is replaced with the placeholder in the `instead` field.
  struct rejection {
    std::size_t start;
    std::size_t level; // nesting depth
    std::string_view instead;
  };

  /// Reads a scalar or a container header.
  bool value() {
    const bool is_key = separate();
    head head;
    if (!take(head))
      return false;
    if (is_key && head.type != text)
      reject("map keys must be strings", R"("")");
    if (!write(head))
      return false;
    end_value();
    return true;
  }

  /// Writes the separator before a value. Returns whether the value is a key.
  bool separate() {
    if (open_.empty())
      return false;
    auto& around = open_.back();
    const bool has_key = around.type == map && around.done % 2 == 1;
    if (around.done++ > 0)
      out_.push_back(has_key ? ':' : ',');
    return around.type == map && !has_key;
  }

  void reject(std::string_view why, std::string_view instead = "null") {
    if (rejected_)
      return; // this is part of a value that will be replaced
    flaws_.push_back({out_.size(), why});
    rejected_ = {out_.size(), open_.size(), instead};
  }

  /// Finishes the current value, and closes any containers that it completes.
  void end_value() {
    for (;;) {
      if (rejected_ && rejected_->level == open_.size()) {
        out_.resize(rejected_->start);
        out_.append(rejected_->instead);
        rejected_.reset();
      }
      if (open_.empty() || !is_complete(open_.back()))
        return;
      out_.push_back(open_.back().type == map ? '}' : ']');
      open_.pop_back();
    }
  }

  bool is_complete(const container& container) noexcept {
    if (container.size != endless)
      return container.done == container.size;
    return (container.type == array || container.done % 2 == 0) && take_break();
  }

  bool take(head& head) noexcept {
    if (in_.empty())
      return false;
    const unsigned first = static_cast<unsigned char>(in_.front());
    in_.remove_prefix(1);
    head = {first >> 5, first & 31, first & 31};
    if (head.info < 24 || head.info == indefinite)
      return true;
    const auto size = std::size_t{1} << (head.info - 24);
    if (size > 8 || size > in_.size())
      return false;
    head.number = read_big_endian(in_.substr(0, size));
    in_.remove_prefix(size);
    return true;
  }

  /// Consumes the "break" code that ends an indefinite-length item, if it is
  /// next.
  bool take_break() noexcept {
    if (in_.empty() || in_.front() != '\xFF')
      return false;
    in_.remove_prefix(1);
    return true;
  }

  bool write(const head& head) {
    const bool sized = head.info != indefinite;
    switch (head.type) {
      case positive: append_number(out_, head.number); return sized;
      case negative:
        if (head.number > std::numeric_limits<std::int64_t>::max())
          reject("an integer does not fit in 64 bits");
        append_number(out_, -1 - static_cast<std::int64_t>(head.number));
        return sized;
      case bytes:
        reject("CBOR byte strings are not supported");
        [[fallthrough]];
      case text: return string(head);
      case tag:
        reject("CBOR tags are not supported");
        open_.push_back({tag, 1});
        return sized;
      case rest: return simple(head);
      default: return open(head);
    }
  }

  bool open(const head& head) {
    if (open_.size() == depth_max_)
      reject("nested too deeply");
    out_.push_back(head.type == map ? '{' : '[');
    const auto items = head.type == map ? 2 * head.number : head.number;
    const bool sized = head.info != indefinite;
    open_.push_back({head.type, sized ? items : endless});
    return !sized || head.number <= in_.size(); // items take at least 1 byte
  }

  bool string(const head& header) {
    std::string_view part;
    if (header.info != indefinite) {
      if (!take_part(header, part))
        return false;
      append_string(out_, part);
      return true;
    }
    std::string whole;
    while (!take_break()) {
      head chunk; // must be of definite size: chunks cannot nest
      if (!take(chunk) || chunk.type != header.type || chunk.info == indefinite
          || !take_part(chunk, part))
        return false;
      whole.append(part);
    }
    append_string(out_, whole);
    return true;
  }

  bool take_part(const head& head, std::string_view& part) noexcept {
    if (head.number > in_.size())
      return false;
    part = in_.substr(0, static_cast<std::size_t>(head.number));
    in_.remove_prefix(part.size());
    return true;
  }

  bool simple(const head& head) {
    switch (head.info) {
      case 20:
      case 21: append_bool(out_, head.info == 21); return true;
      case 22:
      case 23: out_.append("null"); return true;
      case 25: real(half_float(head.number)); return true;
      case 26:
        real(std::bit_cast<float>(static_cast<std::uint32_t>(head.number)));
        return true;
      case 27: real(std::bit_cast<double>(head.number)); return true;
      case indefinite: return false; // an unexpected "break" code
      default: reject("this CBOR simple value is not supported"); return true;
    }
  }

  void real(double number) {
    if (!std::isfinite(number))
      return reject("NaN and Infinity are not supported");
    const auto size = std::fabs(number);
    if (std::signbit(number))
      out_.push_back('-');
    // Some clients send all numbers as doubles. Write whole ones as integers: a
    // `seq` of 5000000000 must not become 5e+09.
    if (size < 0x1p64 && size == std::floor(size))
      return append_number(out_, static_cast<std::uint64_t>(size));
    char digits[32];
    out_.append(digits,
                std::to_chars(digits, digits + sizeof(digits), size).ptr);
  }

  std::string_view in_;
  std::size_t depth_max_;
  std::string& out_;
  json_flaws& flaws_;
  std::vector<container> open_;
  std::optional<rejection> rejected_;
};

// -- writing ------------------------------------------------------------------

/// Appends a CBOR major type and its argument, in the shortest encoding.
void append_head(std::string& out, unsigned type, std::uint64_t number) {
  const auto lead = type << 5;
  if (number < 24) {
    out.push_back(static_cast<char>(lead | number));
    return;
  }
  const int power = number <= 0xFF         ? 0
                    : number <= 0xFFFF     ? 1
                    : number <= 0xFFFFFFFF ? 2
                                           : 3;
  out.push_back(static_cast<char>(lead | (24U + static_cast<unsigned>(power))));
  append_big_endian(out, number, 1 << power);
}

class writer {
public:
  explicit writer(std::string_view in) : in_(in) {
    out_.reserve(in.size());
    open_.reserve(8);
  }

  std::string run() {
    while (at_ < in_.size())
      step();
    return std::move(out_);
  }

private:
  /// An object or array that is still open, so that its size is unknown.
  struct container {
    unsigned type;
    std::size_t start;       // offset of the container's header in `out_`
    std::uint64_t items = 0; // includes map keys
  };

  void step() {
    switch (in_[at_]) {
      case ' ':
      case '\n':
      case '\r':
      case '\t':
      case ',':
      case ':': ++at_; return;
      case '}':
      case ']': return close();
      default: break;
    }
    if (!open_.empty())
      ++open_.back().items;
    switch (in_[at_]) {
      case '{': return open(map);
      case '[': return open(array);
      case '"': return string();
      default: return word();
    }
  }

  void open(unsigned type) {
    open_.push_back({type, out_.size()});
    out_.push_back('\0'); // placeholder for the header, which `close` writes
    ++at_;
  }

  /// Fills in the container's header, which usually fits in the reserved byte.
  void close() {
    const auto [type, start, items] = open_.back();
    open_.pop_back();
    std::string head;
    append_head(head, type, type == map ? items / 2 : items);
    if (head.size() == 1)
      out_[start] = head.front();
    else
      out_.replace(start, 1, head);
    ++at_;
  }

  void string() {
    const auto start = at_ + 1;
    auto end = start;
    bool is_escaped = false;
    for (; in_[end] != '"'; ++end)
      if (in_[end] == '\\') {
        is_escaped = true;
        ++end;
      }
    at_ = end + 1;
    const auto raw = in_.substr(start, end - start);
    if (is_escaped)
      append_text(json_unescape(raw));
    else
      append_text(raw);
  }

  void append_text(std::string_view plain) {
    append_head(out_, text, plain.size());
    out_.append(plain);
  }

  /// Whether the character ends a number, `true`, `false` or `null`.
  static bool ends_word(char next) noexcept {
    return next == ',' || next == ']' || next == '}' || next <= ' ';
  }

  void word() {
    const auto start = at_++;
    while (at_ < in_.size() && !ends_word(in_[at_]))
      ++at_;
    const auto raw = in_.substr(start, at_ - start);
    switch (raw.front()) {
      case 'f': out_.push_back('\xF4'); return;
      case 't': out_.push_back('\xF5'); return;
      case 'n': out_.push_back('\xF6'); return;
      default: return number(raw);
    }
  }

  void number(std::string_view raw) {
    const auto minus = raw.front() == '-';
    const auto whole
      = json_uint({json_kind::number, raw.substr(minus ? 1 : 0)});
    if (whole && !minus)
      return append_head(out_, positive, *whole);
    // CBOR allows integers down to -2^64, but most decoders, including this
    // one, stop at -2^63.
    if (whole && *whole > 0 && *whole <= std::uint64_t{1} << 63)
      return append_head(out_, negative, *whole - 1);
    // For a number that is out of range, strtod returns infinity or 0, as
    // JSON.parse does. Its decimal point depends on the locale, so the node
    // keeps the locale "C".
    const auto real = std::strtod(std::string{raw}.c_str(), nullptr);
    out_.push_back('\xFB');
    append_big_endian(out_, std::bit_cast<std::uint64_t>(real), 8);
  }

  std::string_view in_;
  std::size_t at_ = 0;
  std::string out_;
  std::vector<container> open_;
};

} // namespace

expected<void, std::string_view> cbor_to_json(std::string_view bytes,
                                              std::size_t depth_max,
                                              std::string& json,
                                              json_flaws& flaws) {
  return reader{bytes, depth_max, json, flaws}.run();
}

// The writer appends a few bytes at a time. Without `flatten`, GCC calls a
// function for each of them.
[[gnu::flatten]] std::string json_to_cbor(std::string_view json) {
  return writer{json}.run();
}

void append_cbor_array(std::string& cbor, std::uint64_t count) {
  append_head(cbor, array, count);
}

shared_bytes cbor_frames::of(const shared_bytes& json) {
  // Skip the cache if no other socket will send the same JSON.
  if (json.use_count() == 1)
    return std::make_shared<const std::string>(json_to_cbor(*json));
  if (copies_.size() == copies_max)
    copies_.clear();
  auto& cbor = copies_[json];
  if (!cbor)
    cbor = std::make_shared<const std::string>(json_to_cbor(*json));
  return cbor;
}

} // namespace caucus
