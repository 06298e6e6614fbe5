# Functions that make a library of a folder, and a program of a main.cpp.

# Sets OUT to all sources in FOLDER except main.cpp. New files need no entry
# here: each build looks for them.
function(caucus_sources out folder)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS
       "${PROJECT_SOURCE_DIR}/${folder}/*.cpp"
       "${PROJECT_SOURCE_DIR}/${folder}/*.c")
  list(FILTER found EXCLUDE REGEX "/main\\.cpp$")
  set(${out} "${found}" PARENT_SCOPE)
endfunction()

# Makes the library caucus_FOLDER. Without sources it is a header-only library.
# Usage: caucus_library(FOLDER [PUBLIC libs...] [PRIVATE libs...])
function(caucus_library folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "PUBLIC;PRIVATE")
  caucus_sources(sources ${folder})
  if(sources)
    add_library(caucus_${folder} STATIC ${sources})
    target_include_directories(caucus_${folder} PUBLIC "${PROJECT_SOURCE_DIR}")
    target_link_libraries(caucus_${folder}
                          PUBLIC ${arg_PUBLIC} PRIVATE ${arg_PRIVATE})
  else()
    add_library(caucus_${folder} INTERFACE)
    target_include_directories(caucus_${folder}
                               INTERFACE "${PROJECT_SOURCE_DIR}")
    target_link_libraries(caucus_${folder} INTERFACE ${arg_PUBLIC})
  endif()
endfunction()

# Makes the program NAME from FOLDER/main.cpp, if that file exists.
function(caucus_executable name folder)
  if(EXISTS "${PROJECT_SOURCE_DIR}/${folder}/main.cpp")
    add_executable(${name} "${PROJECT_SOURCE_DIR}/${folder}/main.cpp")
    target_link_libraries(${name} PRIVATE caucus_${folder})
  endif()
endfunction()

# Makes the library caucus_web: all files of the browser client, as bytes.
function(caucus_web_library)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(bundle "${PROJECT_BINARY_DIR}/web")
  set(script "${PROJECT_SOURCE_DIR}/scripts/bundle_web.sh")
  file(GLOB bundler CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/web/bundler/*")
  add_custom_command(
    OUTPUT "${bundle}/index.html"
    COMMAND "${script}" "${bundle}"
    DEPENDS "${script}" ${bundler}
    DEPFILE "${bundle}.d"
    COMMENT "Bundling web/")
  set(table "${PROJECT_BINARY_DIR}/web_assets.cpp")
  set(embed "${PROJECT_SOURCE_DIR}/cmake/embed.py")
  add_custom_command(
    OUTPUT "${table}"
    COMMAND Python3::Interpreter "${embed}" "${bundle}" "${table}"
    DEPENDS "${bundle}/index.html" "${embed}"
    COMMENT "Embedding web/")
  add_library(caucus_web STATIC "${table}")
  target_include_directories(caucus_web PUBLIC "${PROJECT_SOURCE_DIR}")
endfunction()

# Makes the table that net/slack/emoji_codes.cpp includes.
function(caucus_add_emoji_codes target)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(script "${PROJECT_SOURCE_DIR}/cmake/emoji_codes.py")
  set(table "${PROJECT_BINARY_DIR}/emoji/emoji_codes.inc")
  file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/emoji")
  add_custom_command(
    OUTPUT "${table}"
    COMMAND Python3::Interpreter "${script}" "${emoji_CODEMAP}" "${table}"
    DEPENDS "${emoji_CODEMAP}" "${script}"
    COMMENT "Reading emoji codes")
  target_sources(${target} PRIVATE "${table}")
  set_source_files_properties(
    "${PROJECT_SOURCE_DIR}/net/slack/emoji_codes.cpp" PROPERTIES
    INCLUDE_DIRECTORIES "${PROJECT_BINARY_DIR}/emoji")
endfunction()
