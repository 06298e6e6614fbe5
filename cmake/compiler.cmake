# Compiler flags of our own code, sanitizers, and the compiler cache.

# Without a build type, optimises like the preset `release`.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  add_compile_options(-O2 -g1)
endif()

find_program(CCACHE_PROGRAM ccache)
if(CAUCUS_CCACHE AND CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # ccache sees paths below the tree as relative. So another clone or build
  # folder can use what this one compiled.
  set(launcher ${CMAKE_COMMAND} -E env
      CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
      CCACHE_SLOPPINESS=pch_defines,time_macros
      ${CCACHE_PROGRAM})
  set(CMAKE_C_COMPILER_LAUNCHER ${launcher})
  set(CMAKE_CXX_COMPILER_LAUNCHER ${launcher})
endif()

# Only two link jobs run at once: each takes much memory, because several
# programs contain all of CAF and Beast.
set_property(GLOBAL PROPERTY JOB_POOLS link=2)
set(CMAKE_JOB_POOL_LINK link)

# A group of sources takes up to 3 GB. So the machine's memory limits the jobs
# too; a container's own limit does not. Only Ninja knows pools.
if(CMAKE_UNITY_BUILD)
  cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
  math(EXPR compile_jobs "${memory_mib} / 3072")
  if(compile_jobs EQUAL 0)
    set(compile_jobs 1)
  endif()
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS compile=${compile_jobs})
  set(CMAKE_JOB_POOL_COMPILE compile)
endif()

# Links in a third of the time.
find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
elseif(EXISTS /usr/libexec/mold/ld)
  add_link_options(-B/usr/libexec/mold) # a cross compiler does not find ld.mold
endif()

# Full RELRO: the table of library functions is read-only once a program runs.
add_link_options(LINKER:-z,relro,-z,now)

# What dpkg-buildflags gives on Debian 13. Its compiler makes PIE by default.
if(CAUCUS_HARDEN)
  add_compile_options(-fstack-protector-strong -fstack-clash-protection
                      -Wformat -Werror=format-security
                      -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fcf-protection)
  elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_compile_options(-mbranch-protection=standard)
  endif()
endif()

# GNU ar writes the index itself. ranlib would copy the archive once more.
set(CMAKE_CXX_ARCHIVE_FINISH "")

add_compile_options(-Wall -Wextra -Wpedantic
                    $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor>
                    $<$<COMPILE_LANGUAGE:CXX>:-Woverloaded-virtual>)
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  # Captures keep objects alive, and the page's files are long strings.
  add_compile_options(-Wno-unused-lambda-capture -Wno-overlength-strings)
endif()
if(CAUCUS_WERROR)
  # These two warn about libstdc++ 12 without cause when sanitizers are on.
  add_compile_options(-Werror -Wno-error=maybe-uninitialized
                      -Wno-error=restrict)
endif()

if(CAUCUS_SANITIZE)
  add_compile_options(-fsanitize=${CAUCUS_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${CAUCUS_SANITIZE})
  if(CAUCUS_SANITIZE MATCHES "thread")
    # The thread sanitizer does not understand fences and would report races
    # that do not exist. Asio's queues are behind mutexes and need no fences.
    add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
  endif()
  if(CAUCUS_SANITIZE MATCHES "undefined")
    # Undefined behaviour ends the program: a line in a log is easily missed.
    add_compile_options(-fno-sanitize-recover=undefined)
    # These check every use of a pointer and take a quarter of the compile time.
    # The address sanitizer or the processor catches the same errors.
    add_compile_options(-fno-sanitize=null,alignment,object-size,vptr)
  endif()
endif()
