# Rules for `cmake --install`: binaries, man pages and shell completion. The binaries use system
# libraries. See deploy/packaging/ for packages that bundle libraries.
include(GNUInstallDirs)
include("${PROJECT_SOURCE_DIR}/deploy/packaging/manuals.cmake")

# The Debian package bundles libraries in lib/caucus. INSTALL_RPATH_USE_LINK_PATH covers libraries
# installed outside the system directories.
set_target_properties(caucusd caucus PROPERTIES
  INSTALL_RPATH "$ORIGIN/../lib/caucus" BUILD_WITH_INSTALL_RPATH ON
  INSTALL_RPATH_USE_LINK_PATH ON)

install(TARGETS caucusd caucus)
install(FILES LICENSE TYPE DOC)
caucus_install_manuals("${PROJECT_BINARY_DIR}")
