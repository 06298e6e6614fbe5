# Finds what scripts/deps/install.sh installed. CAF and C-Raft are in the cache
# of Caucus unless the variables CAF_ROOT or CRAFT_ROOT say otherwise. ./dev sets
# CAF_ROOT from the environment.

if(NOT "$ENV{XDG_CACHE_HOME}" STREQUAL "")
  set(caucus_cache "$ENV{XDG_CACHE_HOME}/caucus")
else()
  set(caucus_cache "$ENV{HOME}/.cache/caucus")
endif()

if(NOT CAF_ROOT AND CAUCUS_SANITIZE MATCHES "thread")
  set(CAF_ROOT "${caucus_cache}/caf-0.18.7-tsan")
elseif(NOT CAF_ROOT)
  set(CAF_ROOT "${caucus_cache}/caf-0.18.7")
endif()
if(NOT CRAFT_ROOT AND EXISTS "${caucus_cache}/craft-0.22.1")
  set(CRAFT_ROOT "${caucus_cache}/craft-0.22.1/usr")
endif()

set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
# Looks only in CAF_ROOT, and again each time, because CAF_ROOT may have changed.
# The version is exact, because actors/runtime/ uses CAF's internals.
unset(CAF_DIR CACHE)
find_package(CAF 0.18.7 EXACT COMPONENTS core io
             PATHS "${CAF_ROOT}" NO_DEFAULT_PATH)
if(NOT CAF_FOUND)
  message(FATAL_ERROR "CAF 0.18.7 is not in ${CAF_ROOT}; "
                      "correct CAF_ROOT, or unset it and run: ./dev build")
endif()
find_package(CRaft 0.22.1 REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(CLI11 REQUIRED)
find_package(spdlog REQUIRED)
find_package(doctest REQUIRED)

find_package(PkgConfig REQUIRED)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(jwt REQUIRED IMPORTED_TARGET libjwt)
pkg_check_modules(libcurl REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(hiredis REQUIRED IMPORTED_TARGET hiredis)
pkg_check_modules(libzip REQUIRED IMPORTED_TARGET libzip)
pkg_check_modules(libxml REQUIRED IMPORTED_TARGET libxml-2.0)
pkg_check_modules(sqlite REQUIRED IMPORTED_TARGET sqlite3>=3.40)
pkg_check_modules(ncursesw REQUIRED IMPORTED_TARGET ncursesw)

# Static, because the shared RocksDB calls a function for each use of a
# thread-local variable (docs/internals/decisions/0023). The thread sanitizer
# needs the shared one (cmake/tests.cmake).
add_library(RocksDB::rocksdb INTERFACE IMPORTED)
if(CAUCUS_SANITIZE MATCHES "thread")
  find_library(rocksdb_LIBRARY rocksdb REQUIRED)
else()
  find_library(rocksdb_LIBRARY librocksdb.a REQUIRED)
endif()
target_link_libraries(RocksDB::rocksdb INTERFACE "${rocksdb_LIBRARY}"
                      bz2 lz4 snappy z zstd Threads::Threads)

find_library(mimalloc_LIBRARY mimalloc REQUIRED)

# For libraries that have no pkg-config file.
function(find_plain_library name header)
  find_path(${name}_INCLUDE_DIR ${header} REQUIRED)
  find_library(${name}_LIBRARY ${name} REQUIRED)
  add_library(${name} INTERFACE)
  target_include_directories(${name} SYSTEM INTERFACE "${${name}_INCLUDE_DIR}")
  target_link_libraries(${name} INTERFACE "${${name}_LIBRARY}")
endfunction()
find_plain_library(unistring uninorm.h)
find_plain_library(cctz cctz/time_zone.h)

# Only data: the emoji codes of Slack (docs/internals/decisions/0038).
find_file(emoji_CODEMAP emoji_codemap.go REQUIRED
          PATHS /usr/share/gocode/src/github.com/kyokomi/emoji
          PATH_SUFFIXES v2)

# Optional, for `caucus probe sockets --by uring`; a program built without it
# prints an error there. Static, so that the program needs no library at run
# time.
find_path(uring_INCLUDE_DIR liburing.h)
find_library(uring_LIBRARY liburing.a)
