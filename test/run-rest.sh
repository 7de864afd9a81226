#!/usr/bin/env bash
# Runs every test that `npm test` leaves out. Vitest runs projects one after another, so this script
# pairs tests that mostly wait with tests that only compute. It continues after a failure, and
# repeats the failures at the end.
set -uo pipefail
cd "$(dirname "$0")/.."

logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT

# Keeps Vitest's report of what failed, or the end of the log if there is no report.
keep_failure() {
  grep -E -m 1 -A 60 'Failed (Tests|Suites)|Unhandled Errors' "$1" || tail -n 30 "$1"
} >>"$logs/failures"
run() { vitest run "$@" 2>&1 | tee "$logs/foreground" || keep_failure "$logs/foreground"; }
start_background() {
  "$@" >"$logs/background" 2>&1 &
  background=$!
}
await_background() {
  wait "$background" || keep_failure "$logs/background"
  cat "$logs/background"
}

# Loading a file only to find that it has no long test takes time.
long_files=$(grep -rlE --include='*.test.ts' "@module-tag long|'long'" test)

# These files can run on idle cores, because their timeouts are many times what they need.
patient='model-checker/(election|genesis|merge|replica|roster|sabotage)|scenarios/shared-hours'
patient="/($patient|tools/(synchro-bulbs|synchro-comparison|retiming-audit)|fallback/cycle)\.test"

start_background vitest run --project waiting
run --project virtual --tags-filter long $(grep -vE "$patient" <<<"$long_files")
run --project reference --tags-filter 'repeated || !long'
await_background

start_background nice -n 19 vitest run --project virtual --tags-filter long --no-file-parallelism \
  $(grep -E "$patient" <<<"$long_files")
run --project browser
run --project smoke --tags-filter long
run --project network
await_background

# The first project leaves no idle time, and the second measures latencies.
run --project processes --project alone

if [ -e "$logs/failures" ]; then
  cat "$logs/failures"
  echo 'Some tests failed:'
  grep FAIL "$logs/failures"
  exit 1
fi
