// Tests the conversion between JSON and CBOR.
#include "model/limits.hpp"
#include "support/encoding/cbor.hpp"
#include "tests/support/encoding/hex.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::cbor_test {

namespace {

std::string fault_of(std::string_view bytes, std::string& json) {
  json_flaws flaws;
  const auto converted = cbor_to_json(bytes, 32, json, flaws);
  return std::string{converted.error_or(flaws.empty() ? "" : flaws[0].why)};
}

std::string fault_of(std::string_view bytes) {
  std::string json;
  return fault_of(bytes, json);
}

std::string json_of(std::string_view hex) {
  std::string json;
  CHECK(fault_of(from_hex(hex), json) == "");
  return json;
}

std::string fault_of_hex(std::string_view hex) {
  return fault_of(from_hex(hex));
}

using pair = std::pair<std::string_view, std::string_view>;

/// Examples from RFC 8949, appendix A, that convert to JSON and back to the
/// same bytes.
constexpr std::array both_ways{
  pair{"00", "0"},
  pair{"17", "23"},
  pair{"1818", "24"},
  pair{"1864", "100"},
  pair{"1903e8", "1000"},
  pair{"1a000f4240", "1000000"},
  pair{"1b000000e8d4a51000", "1000000000000"},
  pair{"1bffffffffffffffff", "18446744073709551615"},
  pair{"20", "-1"},
  pair{"29", "-10"},
  pair{"3863", "-100"},
  pair{"3903e7", "-1000"},
  pair{"3b7fffffffffffffff", "-9223372036854775808"},
  pair{"fb3ff199999999999a", "1.1"},
  pair{"fbc010666666666666", "-4.1"},
  pair{"fb7e37e43c8800759c", "1e+300"},
  pair{"f4", "false"},
  pair{"f5", "true"},
  pair{"f6", "null"},
  pair{"60", R"("")"},
  pair{"6161", R"("a")"},
  pair{"6449455446", R"("IETF")"},
  pair{"62225c", R"("\"\\")"},
  pair{"62c3bc", "\"\xC3\xBC\""},
  pair{"64f0908591", "\"\xF0\x90\x85\x91\""},
  pair{"80", "[]"},
  pair{"83010203", "[1,2,3]"},
  pair{"8301820203820405", "[1,[2,3],[4,5]]"},
  pair{"98190102030405060708090a0b0c0d0e0f101112131415161718181819",
       "[1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25]"},
  pair{"a0", "{}"},
  pair{"a26161016162820203", R"({"a":1,"b":[2,3]})"},
  pair{"826161a161626163", R"(["a",{"b":"c"}])"}};

/// Examples from RFC 8949, appendix A, that we decode, but encode differently.
constexpr std::array one_way{
  pair{"f90000", "0"},
  pair{"f98000", "-0"},
  pair{"f93c00", "1"},
  pair{"f93e00", "1.5"},
  pair{"f97bff", "65504"},
  pair{"fa47c35000", "100000"},
  pair{"fa7f7fffff", "3.4028234663852886e+38"},
  pair{"f90001", "5.960464477539063e-08"},
  pair{"f90400", "6.103515625e-05"},
  pair{"f9c400", "-4"},
  pair{"f7", "null"},
  pair{"7f657374726561646d696e67ff", R"("streaming")"},
  pair{"9fff", "[]"},
  pair{"9f018202039f0405ffff", "[1,[2,3],[4,5]]"},
  pair{"83018202039f0405ff", "[1,[2,3],[4,5]]"},
  pair{"bf61610161629f0203ffff", R"({"a":1,"b":[2,3]})"},
  pair{"bf6346756ef563416d7421ff", R"({"Fun":true,"Amt":-2})"}};

} // namespace

TEST_CASE("the RFC 8949 examples that JSON can express are decoded") {
  for (const auto& list : {std::pair{both_ways.begin(), both_ways.end()},
                           std::pair{one_way.begin(), one_way.end()}})
    for (auto i = list.first; i != list.second; ++i) {
      CAPTURE(i->first);
      CHECK(json_of(i->first) == i->second);
    }
}

TEST_CASE("JSON is encoded as in the examples of RFC 8949") {
  for (const auto& [hex, json] : both_ways) {
    CAPTURE(json);
    CHECK(json_to_cbor(json) == from_hex(hex));
  }
}

TEST_CASE("values that JSON does not have are refused") {
  CHECK(fault_of_hex("4401020304") == "CBOR byte strings are not supported");
  CHECK(fault_of_hex("c11a514b67b0") == "CBOR tags are not supported");
  CHECK(fault_of_hex("c249010000000000000000")
        == "CBOR tags are not supported");
  CHECK(fault_of_hex("a201020304") == "map keys must be strings");
  CHECK(fault_of_hex("3bffffffffffffffff")
        == "an integer does not fit in 64 bits");
  for (auto hex : {"f97c00", "f97e00", "f9fc00", "fa7f800000", "fa7fc00000",
                   "fb7ff0000000000000", "fb7ff8000000000000"})
    CHECK(fault_of_hex(hex) == "NaN and Infinity are not supported");
  for (auto hex : {"f0", "f8ff"})
    CHECK(fault_of_hex(hex) == "this CBOR simple value is not supported");
}

TEST_CASE(
  "some values that JSON does not have become null, and the rest is decoded") {
  json_flaws flaws;
  std::string json;
  // This is [1, 0("x"), {2: [-2^64]}, (_ h'00'), 3].
  const auto bytes = from_hex("8501c06178a102813bffffffffffffffff5f4100ff03");
  CHECK(cbor_to_json(bytes, 32, json, flaws).error_or("") == "");
  CHECK(json == R"([1,null,{"":[null]},null,3])");
  REQUIRE(flaws.size() == 4);
  CHECK(flaws[0].at == 3);
  CHECK(flaws[1].at == 9);
  CHECK(flaws[1].why == "map keys must be strings");
}

TEST_CASE("invalid characters in text are kept, as in JSON") {
  CHECK(json_of("62c328") == "\"\xC3(\"");
  CHECK(json_of("7f61c361bcff") == "\"\xC3\xBC\"");
}

TEST_CASE("malformed CBOR is refused") {
  // Malformed CBOR: truncated input, reserved values, a misplaced break, a
  // chunk of another type, and a map that ends after a key.
  for (auto hex : {"",
                   "18",
                   "1b00",
                   "62",
                   "6261",
                   "81",
                   "a1",
                   "a16161",
                   "9f",
                   "bf",
                   "7f",
                   "1c",
                   "1d",
                   "1e",
                   "1f",
                   "3f",
                   "7e",
                   "ff",
                   "81ff",
                   "7f01ff",
                   "7f7fffff",
                   "bf6161ff",
                   "9bffffffffffffffff",
                   "bbffffffffffffffff",
                   "7bffffffffffffffff"}) {
    CAPTURE(hex);
    CHECK(fault_of_hex(hex) == "invalid CBOR");
  }
  CHECK(fault_of_hex("0000") == "trailing bytes after the CBOR value");
}

TEST_CASE("deeply nested CBOR is decoded only up to the limit") {
  for (auto byte : {'\x81', '\x9F'})
    CHECK(fault_of(std::string(limits::frame_bytes_max, byte))
          == "invalid CBOR");
  CHECK(fault_of(std::string(limits::frame_bytes_max, '\x7F'))
        == "invalid CBOR");
  CHECK(fault_of(std::string(31, '\x81') + '\x80') == "");
  CHECK(fault_of(std::string(32, '\x81') + '\x80') == "nested too deeply");
}

TEST_CASE("whole numbers that are encoded as doubles stay whole") {
  CHECK(json_of("fb41f2a05f20000000") == "5000000000");
  CHECK(json_of("fb43f0000000000000") == "18446744073709551616");
}

TEST_CASE("JSON numbers keep their value") {
  CHECK(json_to_cbor("-0") == from_hex("fb8000000000000000"));
  CHECK(json_to_cbor("1.50") == from_hex("fb3ff8000000000000"));
  CHECK(json_to_cbor("18446744073709551616") == from_hex("fb43f0000000000000"));
  CHECK(json_to_cbor("-9223372036854775809") == from_hex("fbc3e0000000000000"));
  CHECK(json_to_cbor("1e400") == from_hex("fb7ff0000000000000"));
  CHECK(json_to_cbor("1e-400") == from_hex("fb0000000000000000"));
}

TEST_CASE("spaces and escapes in JSON do not change its CBOR") {
  CHECK(json_to_cbor(" { \"a\\u0062\" : [ 1 , \"\\\"}\\n\" ] } ")
        == from_hex("a1626162820163227d0a"));
}

TEST_CASE("containers of every size get the correct header") {
  for (const std::size_t count : {23U, 24U, 255U, 256U, 65536U}) {
    std::string json = "[[7]";
    for (std::size_t i = 1; i < count; ++i)
      json.append(",{}");
    json.append("]");
    std::string back;
    CHECK(fault_of(json_to_cbor(json), back) == "");
    CHECK(back == json);
  }
}

TEST_CASE("a frame for many sockets is converted to CBOR once") {
  cbor_frames frames;
  const auto json = std::make_shared<const std::string>("[1]");
  const auto waits_elsewhere = json;
  const auto first = frames.of(json);
  CHECK(*first == "\x81\x01");
  CHECK(frames.of(waits_elsewhere) == first);
}

TEST_CASE("the CBOR of a frame for a single socket is not cached") {
  cbor_frames frames;
  CHECK(*frames.of(std::make_shared<const std::string>("[1]")) == "\x81\x01");
  CHECK(frames.size() == 0);
}

TEST_CASE("the cache of CBOR frames has a limited size") {
  cbor_frames frames;
  for (int i = 0; i < 1000; ++i) {
    const auto json = std::make_shared<const std::string>(std::to_string(i));
    const auto waits_elsewhere = json;
    CHECK(*frames.of(json) == json_to_cbor(*json));
  }
  CHECK(frames.size() <= cbor_frames::copies_max);
}

} // namespace caucus::cbor_test
