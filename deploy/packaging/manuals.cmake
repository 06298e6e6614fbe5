# Installs man pages and bash completion for the binaries in the directory PROGRAMS.
# Both are generated at install time, to keep ordinary builds fast.
function(caucus_install_manuals programs)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  set(out "${PROJECT_BINARY_DIR}/manuals")
  # Create the directories now, so that `sudo cmake --install` does not make root their owner.
  file(MAKE_DIRECTORY "${out}/man1" "${out}/completions")
  install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND
    [[${Python3_EXECUTABLE}]] [[${CMAKE_CURRENT_FUNCTION_LIST_DIR}/manuals.py]]
    [[${out}]] [[${programs}/caucusd]] [[${programs}/caucus]])")
  install(DIRECTORY "${out}/man1" TYPE MAN)
  install(DIRECTORY "${out}/completions"
          DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion")
endfunction()
