# The self-contained tarball, which depends only on the kernel.
set(CPACK_GENERATOR TGZ) # scripts/package/tarball.sh recompresses the archive with xz
set(CPACK_PACKAGE_FILE_NAME "caucus-${VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}")

install_stripped_programs(libexec)
find_shared_libraries(libraries)
set(loader ${libraries})
list(FILTER loader INCLUDE REGEX "/ld[^/]*$")
list(REMOVE_ITEM libraries "${loader}")
file(REAL_PATH "${loader}" loader)
install_libraries(lib ${libraries})

foreach(name caucusd caucus)
  add_executable(launch_${name} tarball/launcher.c)
  target_compile_definitions(launch_${name} PRIVATE PROGRAM="${name}")
  target_compile_options(launch_${name} PRIVATE -Os -Wall -Wextra)
  target_link_options(launch_${name} PRIVATE -static -s)
  install(PROGRAMS $<TARGET_FILE:launch_${name}> TYPE BIN RENAME ${name})
  # Name each copy of the loader after its binary, because ps and top show that name.
  install(PROGRAMS "${loader}" DESTINATION lib/loader RENAME ${name})
endforeach()
read_output(static_libc "${CMAKE_C_COMPILER}" -print-file-name=libc.a) # in the launchers
file(REAL_PATH "${static_libc}" static_libc)
install_licence_of("${static_libc}")

# Use Mozilla's CA list: /etc/ssl/certs may include the build machine's private CAs.
set(mozilla /usr/share/ca-certificates/mozilla)
file(GLOB authorities "${mozilla}/*.crt")
read_output(bundle awk 1 ${authorities})
file(WRITE "${PROJECT_BINARY_DIR}/ca-certificates.crt" "${bundle}\n")
install(FILES "${PROJECT_BINARY_DIR}/ca-certificates.crt" DESTINATION share/caucus)
install_licence_of("${mozilla}")

# Time zone data for users' quiet hours, in case the system has none.
install(DIRECTORY /usr/share/zoneinfo DESTINATION share
        REGEX "/(posix|right|localtime)$" EXCLUDE)
install_licence_of(/usr/share/zoneinfo/tzdata.zi)

# Character widths and common terminfo entries, for `caucus chat`.
install(FILES /usr/lib/locale/C.utf8/LC_CTYPE DESTINATION lib/locale/C.utf8)
install_licence_of(/usr/lib/locale/C.utf8/LC_CTYPE)
foreach(terminal l/linux s/screen s/screen-256color t/tmux t/tmux-256color
                 v/vt100 x/xterm x/xterm-256color)
  find_file(file_of_${terminal} ${terminal} REQUIRED NO_DEFAULT_PATH
            PATHS /usr/lib/terminfo /usr/share/terminfo)
  cmake_path(GET terminal PARENT_PATH letter)
  install(FILES "${file_of_${terminal}}" DESTINATION share/terminfo/${letter})
  install_licence_of("${file_of_${terminal}}")
endforeach()

# Debian's copyright files refer to these licence texts.
install(DIRECTORY /usr/share/common-licenses DESTINATION "${licences}")
