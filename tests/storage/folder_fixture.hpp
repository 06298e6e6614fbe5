// A data folder that tests can open, close and damage.
#pragma once

#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>

namespace caucus::test {

using storage::database;
using storage::rocks_handles;

struct folder {
  database::result open() const { return database::open({.dir = dir.path()}); }

  std::unique_ptr<database> open_good() const {
    auto opened = open();
    REQUIRE_MESSAGE(opened.db, opened.text);
    return std::move(opened.db);
  }

  /// `reason` is a part of the text.
  void refuses(const std::string& reason) const {
    auto opened = open();
    CHECK_FALSE(opened.db);
    CHECK_MESSAGE(opened.text.find(reason) != std::string::npos, opened.text);
    CHECK(opened.text.find(dir.path().string()) != std::string::npos);
    CHECK(opened.text.find('\n') == std::string::npos);
  }

  temp_dir dir;
};

inline const rocks_handles& handles_of(database& db) {
  return db.handles();
}

} // namespace caucus::test
