# Finds the libraries and tools, and reports all missing ones in a single error. Then builds CAF and
# C-Raft, unless they are installed, and the fix for Debian 12's RocksDB.
include(pinned)
set(missing "")

# Clang uses the standard library of a GCC, so check that library's version too.
include(CheckSourceCompiles)
check_source_compiles(CXX [[
  #include <version>
  #if _GLIBCXX_RELEASE < 16 || (defined(__clang__) && __clang_major__ < 22)
  #error
  #endif
  int main() {}]] compiler_is_supported)
if(NOT compiler_is_supported)
  unset(compiler_is_supported CACHE)
  message(FATAL_ERROR "Caucus needs GCC 16 or newer, or Clang 22 or newer with the libstdc++ of such a GCC. "
    "Found ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} (${CMAKE_CXX_COMPILER}). "
    "Delete ${PROJECT_BINARY_DIR}, and either set CC and CXX or build with ./dev.")
endif()

# Usage: need_package(NAME [VERSION] [arguments of find_package]...)
macro(need_package name)
  find_package(${name} ${ARGN} QUIET)
  if(NOT ${name}_FOUND)
    string(REGEX MATCH "^[0-9.]+" version "${ARGN}")
    string(REGEX REPLACE "(.+)" " \\1 or newer" version "${version}")
    list(APPEND missing "${name}${version}")
  endif()
endmacro()

# Defines the target PkgConfig::NAME. Usage: need_module(NAME MODULE)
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

# Defines the target NAME for a library that may lack a pkg-config file.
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
need_module(libzstd libzstd)
need_module(libxml libxml-2.0)
need_module(md4c md4c)
need_module(sqlite sqlite3>=3.40)
need_module(ncursesw ncursesw)

need_library(unistring uninorm.h)
need_library(cctz cctz/time_zone.h)
need_library(zxcvbn zxcvbn.h)

unset(rocksdb_LIBRARY CACHE) # CAUCUS_STATIC_ROCKSDB may have changed
if(CAUCUS_STATIC_ROCKSDB)
  need_library(rocksdb rocksdb/db.h librocksdb.a)
else()
  need_library(rocksdb rocksdb/db.h)
endif()
if(rocksdb_LIBRARY MATCHES "\\.a$")
  target_link_libraries(rocksdb INTERFACE bz2 lz4 snappy z zstd Threads::Threads)
endif()
add_library(RocksDB::rocksdb ALIAS rocksdb)

# Some releases can lose data (docs/internals/rocksdb.md).
if(rocksdb_INCLUDE_DIR)
  set(header "${rocksdb_INCLUDE_DIR}/rocksdb/version.h")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${header}")
  file(STRINGS "${header}" found_rocksdb REGEX "^#define ROCKSDB_(MAJOR|MINOR|PATCH) ")
  list(TRANSFORM found_rocksdb REPLACE "[^0-9]" "")
  list(JOIN found_rocksdb . found_rocksdb)
  if((found_rocksdb VERSION_LESS 8.7 AND NOT found_rocksdb VERSION_EQUAL rocksdb_version)
     OR found_rocksdb MATCHES "^11\\.[1-5]\\.")
    list(APPEND missing
         "RocksDB ${rocksdb_version}, 8.7 to 11.0, or 11.6 or newer (found ${found_rocksdb})")
  endif()
endif()

execute_process(COMMAND node --version OUTPUT_VARIABLE node_version ERROR_QUIET)
string(REGEX MATCH "[0-9.]+" node_version "${node_version}")
if(NOT node_version VERSION_GREATER_EQUAL 26)
  list(APPEND missing "Node.js 26 or newer, as the first node on the PATH")
endif()
foreach(program npm bash flock)
  find_program(${program}_PROGRAM ${program})
  if(NOT ${program}_PROGRAM)
    list(APPEND missing ${program})
  endif()
endforeach()

# Optional: mimalloc makes caucusd slightly faster (docs/internals/decisions/0023).
find_library(mimalloc_LIBRARY mimalloc)

# Optional: without liburing, `caucus probe sockets --by uring` fails with an error. It is linked
# statically to avoid a run-time dependency.
find_path(uring_INCLUDE_DIR liburing.h)
find_library(uring_LIBRARY liburing.a)

# Discards the cached result, because CAF_ROOT may have changed.
macro(find_caf)
  unset(CAF_DIR CACHE)
  find_package(CAF ${caf_version} EXACT CONFIG QUIET COMPONENTS core io ${ARGN})
endmacro()

if(CAF_ROOT)
  find_caf(PATHS "${CAF_ROOT}" NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
elseif(NOT CAUCUS_SANITIZE MATCHES "thread") # an installed CAF is not instrumented
  # PATH has the cache's `bin`, through which CMake would take any cached variant of CAF.
  find_caf(NO_SYSTEM_ENVIRONMENT_PATH)
endif()
find_package(CRaft ${craft_version} EXACT QUIET)
if(NOT CAF_FOUND AND CAF_ROOT)
  list(APPEND missing "CAF ${caf_version} in CAF_ROOT=${CAF_ROOT}")
endif()
if(NOT CRaft_FOUND AND CRAFT_ROOT)
  list(APPEND missing "a static C-Raft ${craft_version} in CRAFT_ROOT=${CRAFT_ROOT}")
endif()

if(missing)
  list(JOIN missing "\n  " lines)
  message(FATAL_ERROR "Missing dependencies:\n  ${lines}\n"
    "Install them with their headers, or add their prefix to CMAKE_PREFIX_PATH. "
    "scripts/deps/packages.sh lists Debian's packages.")
endif()

if(NOT CAF_FOUND)
  caucus_provide_caf(own_caf)
  find_caf(REQUIRED PATHS "${own_caf}" NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
endif()
if(NOT CRaft_FOUND)
  caucus_provide_craft(CRAFT_ROOT)
  find_package(CRaft ${craft_version} EXACT QUIET REQUIRED)
endif()
if(found_rocksdb VERSION_EQUAL rocksdb_version)
  caucus_provide_rocksdb_fix(objects "${rocksdb_LIBRARY}")
  # CMake links such an object file once, and before all libraries.
  add_library(rocksdb_fix OBJECT IMPORTED)
  set_target_properties(rocksdb_fix PROPERTIES IMPORTED_OBJECTS "${objects}")
  target_link_libraries(rocksdb INTERFACE $<TARGET_OBJECTS:rocksdb_fix>)
endif()
message(STATUS "Using CAF: ${CAF_DIR}")
message(STATUS "Using C-Raft: ${CRaft_LIBRARY}")
message(STATUS "Using RocksDB: ${rocksdb_LIBRARY}")
