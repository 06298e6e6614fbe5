# Tests: tests/ mirrors the folders. Each library has a doctest program NAME_test.
# Folders whose library links CAF get CAUCUS_TEST_WITH_CAF=1 in the shared
# tests/main.cpp, which then registers our message types.
enable_testing()
add_custom_target(unit_tests) # builds all programs NAME_test

# Each sanitizer reads its own variable and ignores the others.
# The thread sanitizer cannot see the atomics of librocksdb, libstdc++ and
# OpenSSL: Debian builds them without instrumentation. Memory that they pass
# between threads would look like a race. So accesses made by these libraries
# are ignored, but not those of our own code in their callbacks. A suppression
# such as "race:librocksdb" would be worse. It drops every race that has one of
# their functions on a stack, ours too, and misses those where libstdc++ is in
# between.
set(caucus_sanitizer_environment
    "ASAN_OPTIONS=strict_string_checks=1:detect_stack_use_after_return=1"
    "UBSAN_OPTIONS=print_stacktrace=1"
    "TSAN_OPTIONS=ignore_noninstrumented_modules=1:second_deadlock_stack=1:halt_on_error=1")

set(caucus_test_seconds 600)
if(CMAKE_CROSSCOMPILING)
  set(caucus_test_seconds 3600) # under qemu
  # Debian 12's qemu lacks the socket option IP_MULTICAST_IF.
  set(caucus_test_options --source-file-exclude=*/discovery_test.cpp)
  message(STATUS "Leaving out discovery_test.cpp, which cannot run under qemu")
endif()

# Compiles tests/main.cpp once; test programs link the result.
function(caucus_test_main name)
  add_library(${name} OBJECT "${PROJECT_SOURCE_DIR}/tests/main.cpp")
  target_include_directories(${name} PUBLIC "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PUBLIC doctest::doctest ${ARGN})
  # Compiles faster. An exception inside a CHECK then ends its test case.
  target_compile_definitions(${name} PUBLIC DOCTEST_CONFIG_SUPER_FAST_ASSERTS)
  # doctest puts __FILE__ into the tests. Without the path of this clone, other
  # clones can take them from the compiler cache.
  target_compile_options(
    ${name} INTERFACE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endfunction()

function(caucus_tests name main)
  caucus_sources(sources ${name} "${PROJECT_SOURCE_DIR}/tests")
  add_executable(${name}_test ${sources})
  add_dependencies(unit_tests ${name}_test)
  target_link_libraries(${name}_test PRIVATE ${main} caucus_${name} ${ARGN})
  # With sanitizers, optimising the tests takes longer than it saves.
  if(CAUCUS_SANITIZE)
    target_compile_options(${name}_test PRIVATE -Og)
  endif()
  add_test(NAME ${name} COMMAND ${name}_test ${caucus_test_options})
  set_tests_properties(${name} PROPERTIES LABELS unit TIMEOUT ${caucus_test_seconds}
    ENVIRONMENT "${caucus_sanitizer_environment}")
endfunction()

# Library caucus_mutants: cluster/raft/ compiled again, with deliberate faults
# that a test can switch on. Only tests link it.
function(caucus_mutants_library)
  caucus_sources(sources replication "${PROJECT_SOURCE_DIR}")
  add_library(caucus_mutants STATIC EXCLUDE_FROM_ALL ${sources})
  target_compile_definitions(caucus_mutants PUBLIC CAUCUS_MUTANTS=1)
  target_include_directories(caucus_mutants PUBLIC "${PROJECT_SOURCE_DIR}")
  target_link_libraries(caucus_mutants PUBLIC caucus_model PRIVATE CRaft::raft)
endfunction()

# Program caucus_sim: thousands of simulated clusters, for ./dev check sim.
function(caucus_sim_program)
  add_executable(caucus_sim EXCLUDE_FROM_ALL
                 "${PROJECT_SOURCE_DIR}/tests/sim/main.cpp")
  target_link_libraries(caucus_sim PRIVATE caucus_cluster caucus_replication
                                           Threads::Threads)
endfunction()

# Programs NAME_fuzz from tests/fuzz/NAME_fuzz.cpp, for ./dev check fuzz.
function(caucus_fuzz_programs)
  file(GLOB sources CONFIGURE_DEPENDS
       "${PROJECT_SOURCE_DIR}/tests/fuzz/*_fuzz.cpp")
  add_custom_target(fuzz_programs)
  add_library(fuzz_driver OBJECT EXCLUDE_FROM_ALL
              "${PROJECT_SOURCE_DIR}/tests/fuzz/driver.cpp")
  target_link_libraries(fuzz_driver PUBLIC caucus_net caucus_storage caucus_auth
                                           caucus_cluster caucus_replication)
  foreach(source ${sources})
    get_filename_component(name "${source}" NAME_WE)
    add_executable(${name} EXCLUDE_FROM_ALL "${source}")
    target_link_libraries(${name} PRIVATE fuzz_driver)
    add_dependencies(fuzz_programs ${name})
  endforeach()
  foreach(name json_compare_fuzz cbor_compare_fuzz)
    target_link_libraries(${name} PRIVATE nlohmann_json::nlohmann_json)
  endforeach()
  target_link_libraries(backup_fuzz PRIVATE caucus_backup)
  target_link_libraries(import_fuzz PRIVATE caucus_cli)
  target_link_libraries(search_fuzz PRIVATE caucus_search)
  target_link_libraries(setting_fuzz PRIVATE caucus_node)
  target_link_libraries(store_fuzz PRIVATE caucus_files)
  target_link_libraries(web_page_fuzz PRIVATE caucus_outbound)
  target_link_libraries(zip_fuzz PRIVATE caucus_cli)
endfunction()

caucus_test_main(caucus_test_main)
caucus_test_main(caucus_test_main_caf caucus_actors)
target_compile_definitions(caucus_test_main_caf PUBLIC CAUCUS_TEST_WITH_CAF=1)
caucus_tests(support caucus_test_main caucus_model
             nlohmann_json::nlohmann_json)
caucus_tests(model caucus_test_main)
caucus_tests(cluster caucus_test_main)
caucus_tests(replication caucus_test_main)
caucus_mutants_library()
caucus_fuzz_programs()
caucus_tests(mutants caucus_test_main)
caucus_sim_program()
caucus_tests(storage caucus_test_main RocksDB::rocksdb)
caucus_tests(search caucus_test_main)
caucus_tests(auth caucus_test_main PkgConfig::sodium PkgConfig::jwt
             OpenSSL::Crypto)
caucus_tests(net caucus_test_main caucus_auth nlohmann_json::nlohmann_json
             OpenSSL::SSL)
# Only for these files: the path differs between clones, so the compiler cache
# cannot share what is compiled with it.
file(GLOB vector_tests "${PROJECT_SOURCE_DIR}/tests/net/protocol/vector_*_test.cpp")
set_source_files_properties(
  ${vector_tests} PROPERTIES COMPILE_DEFINITIONS
  CAUCUS_VECTORS="${PROJECT_SOURCE_DIR}/tests/vectors")
caucus_tests(files caucus_test_main)
caucus_tests(backup caucus_test_main)
caucus_tests(outbound caucus_test_main OpenSSL::Crypto
             nlohmann_json::nlohmann_json)
caucus_tests(cli caucus_test_main nlohmann_json::nlohmann_json
             OpenSSL::Crypto)
set_source_files_properties(
  "${PROJECT_SOURCE_DIR}/tests/apps/caucus/import/cases_test.cpp" PROPERTIES
  COMPILE_DEFINITIONS CAUCUS_EXPORTS="${PROJECT_SOURCE_DIR}/tests/exports")
caucus_tests(actors caucus_test_main_caf OpenSSL::SSL)
caucus_tests(redis caucus_test_main)
caucus_tests(node caucus_test_main_caf nlohmann_json::nlohmann_json)
foreach(name model cluster storage search backup)
  target_precompile_headers(${name}_test REUSE_FROM caucus_model)
endforeach()
foreach(target actors_test node_test)
  target_precompile_headers(${target} REUSE_FROM caucus_actors)
endforeach()

add_test(NAME layers COMMAND "${Python3_EXECUTABLE}"
  "${PROJECT_SOURCE_DIR}/scripts/check/layers.py" "${PROJECT_SOURCE_DIR}")
set_tests_properties(layers PROPERTIES LABELS unit)

# caucusd with one function replaced, for the tests of upgrades.
add_executable(caucusd-older "${PROJECT_SOURCE_DIR}/apps/caucusd/main.cpp"
               "${PROJECT_SOURCE_DIR}/tests/process/older/older_program.cpp")
target_link_libraries(caucusd-older PRIVATE caucus_node)

add_test(NAME bench_report COMMAND "${Python3_EXECUTABLE}"
  "${PROJECT_SOURCE_DIR}/bench/report/report_test.py")
set_tests_properties(bench_report PROPERTIES LABELS unit)
