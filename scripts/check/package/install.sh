# shellcheck shell=bash
# Tests `cmake --install`, including the man pages and shell completion.

prefix="$work/prefix"

# Prints the completions for the last word. Usage: press_tab PROGRAM WORD...
press_tab() {
  # shellcheck source=/dev/null
  . "$prefix/share/bash-completion/completions/$1"
  COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
  "_$1" "$1" "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"
  echo "${COMPREPLY[*]}"
}

cmake_installs_programs_that_run() {
  cmake --install "$programs" --prefix "$prefix" >/dev/null
  expect_output "^caucusd $version" "$prefix/bin/caucusd" --version
  expect_output "^caucus $version" "$prefix/bin/caucus" --version
}

the_manuals_have_options_and_subcommands() {
  export MANPATH="$prefix/share/man" MANWIDTH=200
  expect_output '--listen HOST:PORT[[:space:]]+Address for the web client[^[:cntrl:]]*CAUCUS_LISTEN\)' man caucusd
  expect_output 'caucus admin key add \[OPTIONS\] name[[:space:]]+Create an API key' man caucus
}

tab_completes_subcommands_options_and_choices() {
  expect_output '^remove revoke rotate retire$' press_tab caucus admin key r
  expect_output '^--role$' press_tab caucus admin key add shop --ro
  expect_output '^open invite closed$' press_tab caucusd --registration ''
  expect_output '^$' press_tab caucus admin backup --dir '' # bash falls back to file names
}

the_configuration_file_names_only_real_options() {
  local option
  while read -r option; do
    expect_output "^--$option( |$)" press_tab caucusd "--$option"
  done < <(sed -nE 's/^#?([a-z-]+) = .*/\1/p' "$root/deploy/packaging/deb/caucus.conf")
}

run_test cmake_installs_programs_that_run
run_test the_manuals_have_options_and_subcommands
run_test tab_completes_subcommands_options_and_choices
run_test the_configuration_file_names_only_real_options
