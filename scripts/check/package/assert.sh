# shellcheck shell=bash
# Assertions for the steps of ./dev check package. PATTERN is an extended regular
# expression for what the command prints.

# The command must succeed. Usage: expect_output PATTERN COMMAND...
expect_output() {
  local output
  output=$("${@:2}" 2>&1) || fail "'${*:2}' failed: $output"
  [[ "$output" =~ $1 ]] || fail "'${*:2}' did not print '$1', but: $output"
}

# The command must fail. Usage: expect_error PATTERN COMMAND...
expect_error() {
  local output
  if output=$("${@:2}" 2>&1); then
    fail "'${*:2}' succeeded: $output"
  fi
  [[ "$output" =~ $1 ]] || fail "'${*:2}' did not print '$1', but: $output"
}

# Repeats the command until it succeeds. Usage: wait_until COMMAND...
wait_until() {
  local output deadline=$((SECONDS + 120))
  until output=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for '$*': $output"
    sleep 0.2
  done
}

# Runs a test function, and prints its name as the result line. Usage: run_test NAME
run_test() {
  "$1"
  echo "ok: ${1//_/ }"
}
