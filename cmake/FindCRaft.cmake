# Finds C-Raft in CRAFT_ROOT, or otherwise in the system, and defines CRaft::raft. Caucus uses only
# the Raft core, which depends only on libc.
#
# Debian 12's C-Raft 0.15 has the same file names, but can lose committed entries. Only the header
# contains the version, so the library must come from the same prefix. It must also be static, or
# the dynamic loader could pick another version.
include(FindPackageHandleStandardArgs)

# Discard cached results, because CRAFT_ROOT may have changed.
unset(CRaft_INCLUDE_DIR CACHE)
unset(CRaft_LIBRARY CACHE)
if(CRAFT_ROOT)
  find_path(CRaft_INCLUDE_DIR raft.h PATHS "${CRAFT_ROOT}/include"
            NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
else()
  find_path(CRaft_INCLUDE_DIR raft.h)
endif()

if(CRaft_INCLUDE_DIR)
  find_library(CRaft_LIBRARY libraft.a PATHS "${CRaft_INCLUDE_DIR}/.."
               NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH
               PATH_SUFFIXES "lib/${CMAKE_LIBRARY_ARCHITECTURE}" lib64 lib)
  foreach(part MAJOR MINOR RELEASE)
    file(STRINGS "${CRaft_INCLUDE_DIR}/raft.h" line
         REGEX "define RAFT_VERSION_${part} ")
    string(REGEX REPLACE ".* ([0-9]+)$" "\\1" CRaft_${part} "${line}")
  endforeach()
  set(CRaft_VERSION "${CRaft_MAJOR}.${CRaft_MINOR}.${CRaft_RELEASE}")
endif()

find_package_handle_standard_args(
  CRaft REQUIRED_VARS CRaft_LIBRARY CRaft_INCLUDE_DIR
  VERSION_VAR CRaft_VERSION)

if(CRaft_FOUND AND NOT TARGET CRaft::raft)
  add_library(CRaft::raft STATIC IMPORTED)
  set_target_properties(CRaft::raft PROPERTIES
    IMPORTED_LOCATION "${CRaft_LIBRARY}"
    INTERFACE_INCLUDE_DIRECTORIES "${CRaft_INCLUDE_DIR}")
endif()
