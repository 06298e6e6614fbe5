// Parses HTML for link previews with libxml2's SAX interface, which builds no
// DOM and fetches no resources.
#include "net/outbound/web_page.hpp"

#include "model/limits/link_previews.hpp"
#include "support/encoding/utf8.hpp"
#include "support/freed_by.hpp"
#include "support/text.hpp"

#include <libxml/HTMLparser.h>

#include <ctime>
#include <map>
#include <memory>
#include <new>

namespace caucus::outbound {

namespace {

/// The byte limit for each extracted value. Character limits apply afterwards.
constexpr std::size_t page_value_bytes_max = 4096;
/// The maximum element nesting depth, as in Chromium. Parsing stops within 4 kB
/// of exceeding it.
constexpr int page_depth_max = 512;

/// Maps a charset label to a converter as browsers do
/// (https://encoding.spec.whatwg.org). This is an allowlist, because obscure
/// converters have had buffer overflows. Empty for UTF-8 and unknown labels.
std::string find_converter(const std::string& label) {
  static const std::map<std::string_view, std::string_view> converters{
    {"shift_jis", "windows-31j"},
    {"shift-jis", "windows-31j"},
    {"sjis", "windows-31j"},
    {"x-sjis", "windows-31j"},
    {"windows-31j", "windows-31j"},
    {"euc-jp", "euc-jp"},
    {"gb2312", "gb18030"},
    {"gbk", "gb18030"},
    {"gb18030", "gb18030"},
    {"big5", "big5"},
    {"euc-kr", "cp949"},
    {"ks_c_5601-1987", "cp949"},
    {"koi8-r", "koi8-r"},
    {"koi8-u", "koi8-u"},
    {"tis-620", "windows-874"},
    {"windows-874", "windows-874"},
    {"iso-8859-1", "windows-1252"},
    {"latin1", "windows-1252"}};
  if (const auto found = converters.find(label); found != converters.end())
    return std::string{found->second};
  for (const std::string_view family : {"windows-125", "iso-8859-"})
    if (label.starts_with(family)
        && parse_number<std::uint8_t>(label.substr(family.size())))
      return label;
  return {};
}

/// Extracts the charset: `text/html; charset="UTF-8"` yields `utf-8`.
std::string charset_in(std::string_view content_type) {
  constexpr std::string_view key = "charset=";
  const auto text = ascii_lowercase(content_type);
  const auto at = text.find(key);
  const auto begin
    = at == text.npos ? at : text.find_first_not_of("\"' ", at + key.size());
  return begin == text.npos
           ? ""
           : text.substr(begin, text.find_first_of("\"'; ", begin) - begin);
}

std::string repair_utf8(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const auto piece = first_piece(text);
    append_utf8(result, piece.point);
    text.remove_prefix(piece.size);
  }
  return result;
}

std::chrono::nanoseconds thread_cpu_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds{time.tv_sec}
         + std::chrono::nanoseconds{time.tv_nsec};
}

void ignore_parser_error(void*, const char*, ...) {}

std::string_view view_of(const xmlChar* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

std::string_view find_attribute(const xmlChar** attributes,
                                std::string_view name) {
  for (; attributes != nullptr && *attributes != nullptr; attributes += 2)
    if (view_of(attributes[0]) == name)
      return view_of(attributes[1]).substr(0, page_value_bytes_max);
  return {};
}

/// Extracts metadata from HTML in a single pass.
class page_reader {
public:
  /// Keyed by <meta> name, "title" or "charset". The first occurrence wins.
  using values = std::map<std::string, std::string, std::less<>>;

  /// `deadline` is a `thread_cpu_time`.
  static values read(std::string_view html, const std::string& encoding,
                     std::chrono::nanoseconds deadline) {
    [[maybe_unused]] static const bool is_ready = (xmlInitParser(), true);
    // Stop libxml2 from printing conversion errors. The setting is per thread.
    xmlSetGenericErrorFunc(nullptr, ignore_parser_error);
    const std::unique_ptr<htmlParserCtxt, freed_by<&htmlFreeParserCtxt>> parser{
      htmlNewParserCtxt()};
    if (!parser)
      throw std::bad_alloc{};
    page_reader reader{html, deadline};
    *parser->sax = {};
    parser->sax->startElement = on_start;
    parser->sax->endElement = on_end;
    parser->sax->characters = on_text;
    parser->userData = &reader;
    // Without `RECOVER`, any closing tag in a script would end the script.
    htmlCtxtReadIO(parser.get(), give_input, nullptr, &reader, nullptr,
                   encoding.c_str(),
                   HTML_PARSE_RECOVER | HTML_PARSE_NONET | HTML_PARSE_IGNORE_ENC
                     | HTML_PARSE_NOERROR | HTML_PARSE_NOWARNING);
    return std::move(reader.found_);
  }

private:
  page_reader(std::string_view html, std::chrono::nanoseconds deadline)
    : rest_(html), deadline_(deadline) {}

  /// libxml2 takes quadratic time in the number of attributes or open elements.
  /// It reads 4 kB at a time through this callback, which signals end of input
  /// at the CPU deadline. Nesting needs its own limit, because start tags are
  /// cheap, but every later end tag searches all open elements.
  static int give_input(void* data, char* buffer, int size) {
    auto& self = *static_cast<page_reader*>(data);
    if (thread_cpu_time() > self.deadline_ || self.depth_ > page_depth_max)
      return 0;
    const auto count = self.rest_.copy(buffer, static_cast<std::size_t>(size));
    self.rest_.remove_prefix(count);
    return static_cast<int>(count);
  }

  static void on_start(void* data, const xmlChar* name,
                       const xmlChar** attributes) {
    auto& self = *static_cast<page_reader*>(data);
    ++self.depth_;
    const auto tag = view_of(name);
    if (tag == "meta")
      self.read_meta(attributes);
    else if (tag == "svg") // an SVG's <title> is not the page title
      self.is_in_svg_ = true;
    else if (tag == "title")
      self.is_in_title_ = !self.is_in_svg_ && !self.found_.contains("title");
  }

  static void on_end(void* data, const xmlChar* name) {
    auto& self = *static_cast<page_reader*>(data);
    --self.depth_;
    self.is_in_title_ &= view_of(name) != "title";
    self.is_in_svg_ &= view_of(name) != "svg";
  }

  static void on_text(void* data, const xmlChar* text, int size) {
    auto& self = *static_cast<page_reader*>(data);
    if (self.is_in_title_ && self.found_["title"].size() < page_value_bytes_max)
      self.found_["title"].append(reinterpret_cast<const char*>(text),
                                  static_cast<std::size_t>(size));
  }

  void read_meta(const xmlChar** attributes) {
    const auto attribute = [attributes](std::string_view name) {
      return ascii_lowercase(find_attribute(attributes, name));
    };
    const auto content = find_attribute(attributes, "content");
    keep("charset", attribute("http-equiv") == "content-type"
                      ? charset_in(content)
                      : attribute("charset"));
    for (const auto& key : {attribute("property"), attribute("name")})
      if (key == "og:title" || key == "og:description" || key == "og:image"
          || key == "description")
        keep(key, content);
  }

  void keep(const std::string& key, std::string_view value) {
    if (!value.empty())
      found_.try_emplace(key, value);
  }

  std::string_view rest_;
  std::chrono::nanoseconds deadline_;
  values found_;
  int depth_ = 0;
  bool is_in_title_ = false;
  bool is_in_svg_ = false;
};

page_reader::values read_in_own_charset(std::string_view html,
                                        std::string_view content_type) {
  constexpr std::string_view utf8_mark = "\xef\xbb\xbf";
  constexpr std::size_t charset_search_bytes = 4096;
  const auto deadline = thread_cpu_time() + limits::link_parse_time;
  auto charset = charset_in(content_type);
  if (html.starts_with(utf8_mark)) {
    html.remove_prefix(utf8_mark.size());
    charset = "utf-8";
  }
  if (charset.empty())
    charset = page_reader::read(html.substr(0, charset_search_bytes),
                                "iso-8859-1", deadline)["charset"];
  if (const auto converter = find_converter(charset); !converter.empty())
    return page_reader::read(html, converter, deadline);
  // After an invalid UTF-8 sequence, libxml2 would read the rest as Latin-1.
  return valid_utf8(html)
           ? page_reader::read(html, "utf-8", deadline)
           : page_reader::read(repair_utf8(html), "utf-8", deadline);
}

/// Sanitises text for display on one line: replaces line breaks and
/// bidirectional controls with spaces, and truncates.
std::string make_line(std::string_view text, std::size_t characters_max) {
  std::string plain;
  while (!text.empty()) {
    const auto piece = first_piece(text);
    const auto character = text.substr(0, piece.size);
    plain += piece.whole && !disturbs_line(character) ? character : " ";
    text.remove_prefix(piece.size);
  }
  return line_form(plain, characters_max);
}

} // namespace

bool is_html_type(std::string_view content_type) {
  const auto type = ascii_lowercase(trimmed(take_part(content_type, ';')));
  return type == "text/html" || type == "application/xhtml+xml";
}

page_summary summarize_page(std::string_view html,
                            std::string_view content_type) {
  auto found = read_in_own_charset(html, content_type);
  const auto choose = [&found](const std::string& key, std::size_t limit) {
    auto line = make_line(found["og:" + key], limit);
    return line.empty() ? make_line(found[key], limit) : line;
  };
  return {choose("title", limits::link_title_characters_max),
          choose("description", limits::link_description_characters_max),
          repair_utf8(trimmed(found["og:image"]))};
}

} // namespace caucus::outbound
