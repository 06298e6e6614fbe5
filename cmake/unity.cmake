# Adaptive unity builds: a source file that the developer is editing leaves its unity group, so that
# the next edit recompiles only that file (docs/internals/decisions/0022-build-time.md).

# Sets the variable NAME to the absolute paths that `save_build_list` in scripts/build.sh has saved
# under that name. CMake runs again when the list changes.
function(caucus_read_build_list name)
  set(file "${PROJECT_BINARY_DIR}/${name}.txt")
  if(NOT EXISTS "${file}")
    file(TOUCH "${file}")
  endif()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(STRINGS "${file}" paths)
  list(TRANSFORM paths PREPEND "${PROJECT_SOURCE_DIR}/")
  set(${name} "${paths}" PARENT_SCOPE)
endfunction()

caucus_read_build_list(edited_sources)

# Divides the sources of TARGET into unity groups of SIZE files. With CMake's own batches, one file
# that leaves its group would shift, and so recompile, all later groups.
function(caucus_unity_groups target size)
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  set(index 0)
  foreach(source ${sources})
    math(EXPR group "${index} / ${size}")
    math(EXPR index "${index} + 1")
    if(NOT source IN_LIST edited_sources)
      set_source_files_properties("${source}" PROPERTIES UNITY_GROUP "group_${group}")
    endif()
  endforeach()
endfunction()
