// Tests that a file's name and media type are sanitised.
#include "model/limits/files.hpp"
#include "net/protocol/file_fields.hpp"
#include "support/encoding/utf8.hpp"

#include <doctest/doctest.h>

namespace caucus::net::file_fields_test {

TEST_CASE("a file's name loses paths, controls and direction overrides") {
  CHECK(make_file_name("../../etc/passwd") == "passwd");
  CHECK(make_file_name("C:\\Users\\北京 1.png") == "北京 1.png");
  CHECK(make_file_name("a\r\n\x1b.txt") == "a.txt");
  CHECK(make_file_name("cat\xE2\x80\xAEgnp.exe") == "catgnp.exe");
  for (const auto* nothing : {"", "..", "a/", " ", "\xff"})
    CHECK(make_file_name(nothing) == "file");
}

TEST_CASE("a long name of a file keeps whole characters and its extension") {
  std::string text;
  for (int i = 0; i < 200; ++i)
    text += "京";
  const auto name = make_file_name(text + ".jpeg");
  CHECK(name.size() <= limits::file_name_bytes_max);
  CHECK(valid_utf8(name));
  CHECK(name.ends_with("京.jpeg"));
}

TEST_CASE("a file has exactly one type, without parameters") {
  CHECK(make_file_type("Text/Plain; charset=utf-7") == "text/plain");
  for (const auto* type : {"", "/", "png", "image/png,text/html", "a/b\r\nc"})
    CHECK(make_file_type(type) == "application/octet-stream");
}

} // namespace caucus::net::file_fields_test
