# CAF's own build reads this file (see cmake/pinned.cmake). It compiles CAF in a
# few large groups of files, because most of the time goes to headers that all
# files share. Only the group that runs for every message gets -O2.

# The files that run for every actor, for every message, and for every batch of
# a link.
set(caf_hot_files
    abstract_actor abstract_channel abstract_coordinator action actor actor_addr
    actor_clock actor_control_block actor_registry actor_system behavior
    behavior_impl behavior_stack binary_deserializer default_attachable
    disposable error event_based_actor forwarding_actor_proxy
    invoke_result_visitor local_actor mailbox_element message message_data
    meta_object monitorable_actor private_thread ref_counted response_promise
    scheduled_actor shared_spinlock string_view thread_safe_actor_clock
    type_id_list type_id_list_builder work_sharing
    abstract_broker basp_broker default_multiplexer header instance
    message_queue scribe scribe_impl stream tcp worker)

# These declare names that other files declare too.
set(caf_lone_files binary_serializer native_socket)

# Neither Caucus nor the rest of CAF uses these.
set(caf_unused_files actor_companion actor_pool json json_reader json_writer
                     monotonic_buffer_resource sha1)

function(caf_group_sources target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON
                                             UNITY_BUILD_MODE GROUP)
  # CAF asks for -fPIC, which forbids inlining of its own functions. We link CAF
  # only into programs.
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  # GCC collects no garbage in its first 800 MB.
  target_compile_options(${target} PRIVATE --param=ggc-min-heapsize=800000)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  foreach(source ${sources})
    cmake_path(GET source STEM name)
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY "${CMAKE_SOURCE_DIR}/${target}")
    if(name IN_LIST caf_unused_files)
      set(property HEADER_FILE_ONLY ON)
    elseif(name IN_LIST caf_lone_files)
      set(property COMPILE_OPTIONS -O2)
    elseif(name IN_LIST caf_hot_files)
      set(property UNITY_GROUP hot)
    else()
      set(property UNITY_GROUP rest)
    endif()
    set_source_files_properties("${source}" TARGET_DIRECTORY ${target}
                                PROPERTIES ${property})
  endforeach()
  set_source_files_properties(
    "${CMAKE_BINARY_DIR}/${target}/CMakeFiles/${target}.dir/Unity/unity_hot_cxx.cxx"
    TARGET_DIRECTORY ${target} PROPERTIES COMPILE_OPTIONS -O2)
endfunction()

cmake_language(DEFER CALL caf_group_sources libcaf_core)
cmake_language(DEFER CALL caf_group_sources libcaf_io)
