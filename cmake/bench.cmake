# Builds bench/*.cpp into one Google Benchmark binary.
file(GLOB benches CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/bench/*.cpp")
add_executable(caucus_bench ${benches})
target_link_libraries(caucus_bench PRIVATE caucus_actors Boost::headers
                      OpenSSL::SSL RocksDB::rocksdb benchmark::benchmark)
target_precompile_headers(caucus_bench REUSE_FROM caucus_actors)
# The README shows the actor benchmark, so ./dev test checks that each of its rows has a result.
if(CAUCUS_TESTS)
  add_dependencies(unit_tests caucus_bench)
  add_test(NAME actor_benchmark COMMAND "${Python3_EXECUTABLE}"
    "${PROJECT_SOURCE_DIR}/bench/report" actors $<TARGET_FILE:caucus_bench>)
  set_tests_properties(actor_benchmark PROPERTIES LABELS unit ENVIRONMENT CAUCUS_TEST_SMOKE=1)
endif()
# The load generator for Caucus and for the servers that it is compared with.
file(GLOB rooms CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/bench/load/*.cpp")
add_executable(caucus_rooms ${rooms})
target_link_libraries(caucus_rooms PRIVATE caucus_cli CLI11::CLI11
                      nlohmann_json::nlohmann_json)
# Populates a data directory directly, which is faster than using clients.
file(GLOB filler CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/bench/fill/*.cpp")
add_executable(caucus_fill ${filler})
target_link_libraries(caucus_fill PRIVATE caucus_node caucus_cli CLI11::CLI11
                      nlohmann_json::nlohmann_json)
