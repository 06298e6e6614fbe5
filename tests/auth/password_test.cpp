// Tests password hashing.
#include "auth/password.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <ctime>
#include <limits>
#include <sodium.h>
#include <string>

namespace password_test {

using namespace caucus::auth;

TEST_CASE("a password matches only its own hash") {
  REQUIRE(initialise());
  const auto hash = hash_password("correct horse");
  REQUIRE(hash.rfind("$argon2id$", 0) == 0);
  CHECK(verify_password(hash, "correct horse"));
  CHECK_FALSE(verify_password(hash, "correct horsf"));
  CHECK_FALSE(verify_password(hash, ""));
}

TEST_CASE("a damaged or oversized hash matches nothing") {
  REQUIRE(initialise());
  CHECK_FALSE(verify_password("", "x"));
  CHECK_FALSE(verify_password("$argon2id$v=19$garbage", "x"));
  CHECK_FALSE(verify_password(std::string(4096, 'a'), "x"));
}

TEST_CASE("a hash from another system is accepted if it is not too costly") {
  REQUIRE(initialise());
  const std::string end = "$c29tZXNhbHQ$bQk8UB/VmZZF4Oo79iDXuL5/0ttZwg2f/"
                          "5U52iv1cDc";
  const auto accepts = [&end](const std::string& cost) {
    return is_password_hash("$argon2id$v=19$" + cost + end);
  };
  CHECK(is_password_hash(hash_password("correct horse")));
  CHECK(accepts("m=256,t=2,p=2"));
  CHECK(verify_password("$argon2id$v=19$m=256,t=2,p=2" + end, "password"));
  CHECK(accepts("m=131072,t=4,p=16"));
  for (const auto* cost :
       {"m=131073,t=4,p=1", "m=65536,t=5,p=1", "m=65536,t=1,p=17",
        "m=4294967552,t=2,p=1", "m=65536,t=-1,p=1", "m=65536,t=0,p=1",
        "m=65536,t=2", "t=2,m=65536,p=1", "m=8,t=1,p=4"})
    CHECK_FALSE(accepts(cost));
}

TEST_CASE("a string in another format is not accepted as a hash") {
  REQUIRE(initialise());
  auto hash = hash_password("correct horse");
  CHECK_FALSE(is_password_hash(""));
  CHECK_FALSE(is_password_hash("secret"));
  CHECK_FALSE(is_password_hash(hash + " "));
  CHECK_FALSE(is_password_hash(hash.substr(0, hash.rfind('$'))));
  CHECK_FALSE(is_password_hash(hash + std::string(128, 'A')));
  hash.replace(0, 9, "$argon2i"); // an older Argon2 variant
  CHECK_FALSE(is_password_hash(hash));
}

TEST_CASE("accented letters match in both Unicode forms") {
  REQUIRE(initialise());
  const std::string composed = "caf\u00e9 noir";
  const std::string decomposed = "cafe\u0301 noir";
  REQUIRE(composed != decomposed);
  CHECK(verify_password(hash_password(composed), decomposed));
  CHECK(verify_password(hash_password(decomposed), composed));
  CHECK_FALSE(verify_password(hash_password(composed), "cafe noir"));
  // Full-width characters and ligatures.
  CHECK(normalise("\uff21\u3000\ufb01") == "A fi");
  CHECK(normalise("\xff\xfe bytes") == "\xff\xfe bytes");
  CHECK(normalise("").empty());
}

TEST_CASE("an imported hash of a password that was not normalised works") {
  REQUIRE(initialise());
  const std::string typed = "cafe\u0301 noir";
  char old[crypto_pwhash_STRBYTES];
  REQUIRE(crypto_pwhash_str(old, typed.data(), typed.size(),
                            crypto_pwhash_OPSLIMIT_INTERACTIVE,
                            crypto_pwhash_MEMLIMIT_INTERACTIVE)
          == 0);
  CHECK(verify_password(old, typed));
  CHECK_FALSE(verify_password(old, "cafe\u0301 noire"));
}

TEST_CASE("a new password is neither common nor the user's name") {
  const auto validate = [](const std::string& password) {
    return validate_password(password, "z.miller@example.org",
                             "Zoë Weißmüller");
  };
  for (const std::string weak :
       {"password", "Password1!", "P@ssw0rd", "ｐａｓｓｗｏｒｄ",
        "passwordpassword", "12345678", "87654321", "qwertyuiop", "aaaaaaaa",
        "        ", "123123123", "z.miller@example.org", "Z.Miller2027",
        "liverpool", "Michael1990", "starwars1", "zoe weissmuller",
        "Weißmüller"})
    CHECK_MESSAGE(!validate(weak), weak);
  for (const std::string good :
       {"correct horse", "a new password", "zoe rides at dawn", "83920174650",
        "!#%&(*;?+", "正しい馬の電池"})
    CHECK_MESSAGE(validate(good), good);
}

TEST_CASE("the length of a password is checked in its normalised form") {
  const auto is_acceptable = [](const std::string& password) {
    return validate_password(password, "ann").error_or("").find("bytes")
           == std::string::npos;
  };
  CHECK(is_acceptable("12345678"));
  CHECK_FALSE(is_acceptable("1234567"));
  CHECK_FALSE(is_acceptable("12345e\u0301")); // 8 bytes as typed, 7 as hashed
  CHECK(is_acceptable(std::string(256, 'x')));
  CHECK_FALSE(is_acceptable(std::string(257, 'x')));
  std::string accents;
  for (int i = 0; i < 128; ++i)
    accents += "e\u0301"; // 384 bytes as typed, 256 as hashed
  CHECK(is_acceptable(accents));
  CHECK_FALSE(is_acceptable(std::string(100'000, 'x')));
}

TEST_CASE(
  "checking the password of an unknown user takes as long as of a known one") {
  REQUIRE(initialise());
  const auto hash = hash_password("correct horse");
  // Measure CPU time, so that other processes on this machine do not affect the
  // result.
  const auto shortest = [](const std::string& hash) {
    auto least = std::numeric_limits<std::clock_t>::max();
    for (int i = 0; i < 5; ++i) {
      const auto begin = std::clock();
      CHECK_FALSE(verify_password(hash, "wrong horse"));
      least = std::min(least, std::clock() - begin);
    }
    return least;
  };
  const auto user = shortest(hash);
  const auto nobody = shortest({});
  CHECK(nobody > user / 2);
  CHECK(nobody < user * 2);
  const std::string weak
    = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQ$" + std::string(43, 'A');
  const auto imported = shortest(weak);
  CHECK(imported > nobody / 2);
  CHECK(imported < nobody * 2);
  CHECK(needs_rehash(weak));
  CHECK_FALSE(needs_rehash(hash));
}

} // namespace password_test
