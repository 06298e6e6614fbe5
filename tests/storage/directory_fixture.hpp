// A data directory that tests can open, close and corrupt.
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

struct directory_fixture {
  expected<std::unique_ptr<database>> open() const {
    return database::open({.dir = dir.path()});
  }

  std::unique_ptr<database> open_good() const { return open().value(); }

  /// Checks that opening fails with an error that contains `reason`.
  void rejects(const std::string& reason) const {
    auto opened = open();
    CHECK_FALSE(opened);
    CHECK_MESSAGE(opened.error().find(reason) != std::string::npos,
                  opened.error());
    CHECK(opened.error().find(dir.path().string()) != std::string::npos);
    CHECK(opened.error().find('\n') == std::string::npos);
  }

  temp_dir dir;
};

inline const rocks_handles& handles_of(database& db) {
  return db.handles();
}

} // namespace caucus::test
