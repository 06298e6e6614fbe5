# Finds the libraries and tools, and names all missing ones in one error. Then
# builds CAF and C-Raft, unless they are installed.
include(pinned)
set(missing "")

# Usage: need_package(NAME [VERSION] [arguments of find_package]...)
macro(need_package name)
  find_package(${name} ${ARGN} QUIET)
  if(NOT ${name}_FOUND)
    string(REGEX MATCH "^[0-9.]+" version "${ARGN}")
    string(REGEX REPLACE "(.+)" " \\1 or newer" version "${version}")
    list(APPEND missing "${name}${version}")
  endif()
endmacro()

# Makes the target PkgConfig::NAME. Usage: need_module(NAME MODULE)
macro(need_module name module)
  if(PkgConfig_FOUND)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET "${module}")
    if(NOT ${name}_FOUND)
      list(APPEND missing "${module}")
    endif()
  else()
    list(APPEND missing "${module} (cannot be checked without pkg-config)")
  endif()
endmacro()

# Makes the target NAME for a library that has no pkg-config file everywhere.
# Usage: need_library(NAME HEADER [PREFERRED_FILE])
macro(need_library name header)
  find_path(${name}_INCLUDE_DIR ${header})
  find_library(${name}_LIBRARY NAMES ${ARGN} ${name})
  add_library(${name} INTERFACE)
  if(${name}_INCLUDE_DIR AND ${name}_LIBRARY)
    target_include_directories(${name} SYSTEM INTERFACE "${${name}_INCLUDE_DIR}")
    target_link_libraries(${name} INTERFACE "${${name}_LIBRARY}")
  else()
    list(APPEND missing "lib${name}")
  endif()
endmacro()

set(THREADS_PREFER_PTHREAD_FLAG ON)
need_package(Threads)
need_package(OpenSSL)
need_package(Boost 1.81 CONFIG)
need_package(nlohmann_json)
need_package(CLI11)
need_package(spdlog)
need_package(Python3 COMPONENTS Interpreter)
if(CAUCUS_TESTS)
  need_package(doctest)
endif()
if(CAUCUS_BENCH)
  need_package(benchmark)
endif()

need_package(PkgConfig)
need_module(sodium libsodium)
need_module(jwt libjwt)
need_module(libcurl libcurl)
need_module(hiredis hiredis)
need_module(libzip libzip)
need_module(libxml libxml-2.0)
need_module(sqlite sqlite3>=3.40)
need_module(ncursesw ncursesw)

need_library(unistring uninorm.h)
need_library(cctz cctz/time_zone.h)

unset(rocksdb_LIBRARY CACHE) # the option may have changed
if(CAUCUS_STATIC_ROCKSDB)
  need_library(rocksdb rocksdb/db.h librocksdb.a)
else()
  need_library(rocksdb rocksdb/db.h)
endif()
if(rocksdb_LIBRARY MATCHES "\\.a$")
  target_link_libraries(rocksdb INTERFACE bz2 lz4 snappy z zstd Threads::Threads)
endif()
add_library(RocksDB::rocksdb ALIAS rocksdb)

execute_process(COMMAND node --version OUTPUT_VARIABLE node_version ERROR_QUIET)
string(REGEX MATCH "[0-9.]+" node_version "${node_version}")
if(NOT node_version VERSION_GREATER_EQUAL 18.19)
  list(APPEND missing "Node.js 18.19 or newer, as the first node on the PATH")
endif()
foreach(program npm bash flock)
  find_program(${program}_PROGRAM ${program})
  if(NOT ${program}_PROGRAM)
    list(APPEND missing ${program})
  endif()
endforeach()

# Optional. caucusd is a little faster with it (docs/internals/decisions/0102).
find_library(mimalloc_LIBRARY mimalloc)

# Optional, for `caucus probe sockets --by uring`; a program built without it
# prints an error there. Static, so that the program needs no library at run
# time.
find_path(uring_INCLUDE_DIR liburing.h)
find_library(uring_LIBRARY liburing.a)

# Searches again each time, because CAF_ROOT may have changed.
macro(find_caf)
  unset(CAF_DIR CACHE)
  find_package(CAF ${caf_version} EXACT CONFIG QUIET COMPONENTS core io ${ARGN})
endmacro()

if(CAF_ROOT)
  find_caf(PATHS "${CAF_ROOT}" NO_DEFAULT_PATH)
elseif(NOT CAUCUS_SANITIZE MATCHES "thread") # an installed CAF is not instrumented
  find_caf()
endif()
find_package(CRaft ${craft_version} EXACT QUIET)
# The cache holds only libraries for this machine.
if(NOT CAF_FOUND AND (CAF_ROOT OR CMAKE_CROSSCOMPILING))
  list(APPEND missing "CAF ${caf_version} in CAF_ROOT=${CAF_ROOT}")
endif()
if(NOT CRaft_FOUND AND (CRAFT_ROOT OR CMAKE_CROSSCOMPILING))
  list(APPEND missing "a static C-Raft ${craft_version} in CRAFT_ROOT=${CRAFT_ROOT}")
endif()

if(missing)
  list(JOIN missing "\n  " lines)
  message(FATAL_ERROR "Caucus needs these, but CMake cannot find them:\n  ${lines}\n"
    "Install them with their headers, or add their prefix to CMAKE_PREFIX_PATH. "
    "scripts/deps/packages.sh lists Debian's packages.")
endif()

if(NOT CAF_FOUND)
  caucus_provide_caf(own_caf)
  find_caf(REQUIRED PATHS "${own_caf}" NO_DEFAULT_PATH)
endif()
if(NOT CRaft_FOUND)
  caucus_provide_craft(CRAFT_ROOT)
  find_package(CRaft ${craft_version} EXACT QUIET REQUIRED)
endif()
message(STATUS "Using CAF: ${CAF_DIR}")
message(STATUS "Using C-Raft: ${CRaft_LIBRARY}")
message(STATUS "Using RocksDB: ${rocksdb_LIBRARY}")
