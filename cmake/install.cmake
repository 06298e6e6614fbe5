# `cmake --install`: the programs, their manual pages and their completion. The
# programs use the system's libraries. deploy/packaging/ makes packages that bring some.
include(GNUInstallDirs)
include("${PROJECT_SOURCE_DIR}/deploy/packaging/manuals.cmake")

# The Debian package keeps its own libraries there. The link path adds the folders
# of libraries that are installed outside of the system's.
set_target_properties(caucusd caucus PROPERTIES
  INSTALL_RPATH "$ORIGIN/../lib/caucus" BUILD_WITH_INSTALL_RPATH ON
  INSTALL_RPATH_USE_LINK_PATH ON)

install(TARGETS caucusd caucus)
install(FILES LICENSE TYPE DOC)
caucus_install_manuals("${PROJECT_BINARY_DIR}")
