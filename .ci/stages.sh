# shellcheck shell=bash
# Shared by .ci/run and .ci/sweep: installs what the tests need, runs stages, and reports on them.
# A stage is a function named stage_NAME. A failing stage does not stop the later ones.

logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT
# Vitest handles Ctrl-C itself, so Bash would go on with the next stage.
exit_on_interrupt() { trap 'wait; exit 130' INT; }
exit_on_interrupt
export PATH="$PWD/node_modules/.bin:$PATH:$PWD/.ci/tools/usr/bin"
if [ -d ../shared/field ]; then
  export GREENWAVE_TEST_DATA="${GREENWAVE_TEST_DATA:-$PWD/../shared}"
fi

# Each test file adds a line here when it has finished. test/results-reporter.ts lists the columns.
export GREENWAVE_TEST_RESULTS="$PWD/.ci/results/${0##*/}.tsv"
mkdir -p .ci/results
touch "$GREENWAVE_TEST_RESULTS"

# An option may select test files by their recorded results. The other arguments are stages.
selection=all
named_stages=()
for argument in "$@"; do
  case $argument in
    --resume | --failed) selection=${argument#--} ;;
    *) named_stages+=("$argument") ;;
  esac
done
set -- "${named_stages[@]}"

# Installs the programs that test/README.md lists, so that no test is skipped.
install_programs() {
  if ! { command -v ip && command -v nft && command -v python3 && command -v sumo &&
    command -v nats-server && command -v systemd-analyze && command -v mosquitto &&
    command -v snmpget && command -v tshark && command -v strace && command -v tmux &&
    command -v chromium-headless-shell && /usr/bin/python3 -c 'import pymodbus.server'; } >/dev/null; then
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      iproute2 nftables python3 sumo nats-server systemd libseccomp2 chromium-headless-shell \
      mosquitto python3-pymodbus python3-serial-asyncio snmp tshark strace tmux
  fi
  if ! { command -v promtool && command -v prometheus; } >/dev/null; then
    # Extract only the binaries, because installing the Prometheus package would start a server.
    mkdir -p .ci/tools
    apt-get update
    (cd .ci/tools && apt-get download prometheus && dpkg -x prometheus_*.deb .)
  fi
}

# Installs systemd-nspawn, and a Debian 12 for it to boot. Without them, the installation's tests
# are skipped with the reason.
install_container() {
  local root=.ci/tools/debian
  if ! { command -v systemd-nspawn && command -v debootstrap; } >/dev/null; then
    apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      systemd-container debootstrap
  fi
  if [ -d $root ]; then return; fi
  # The root gets its name only when it is complete, so an interrupted one is never used.
  rm -rf $root.draft
  mkdir -p $root.draft
  if debootstrap --variant=minbase \
    --include=systemd,systemd-sysv,dbus,udev,iproute2,sudo,procps,libstdc++6,libatomic1 bookworm $root.draft; then
    mv $root.draft $root
  fi
}

# Installs and builds this checkout and the previous release, while Debian's packages are downloaded.
install_all() {
  install_programs &
  local programs=$!
  npm ci
  node dist/tools/releases/build-previous.js
  wait "$programs"
}

# Starts a complete run. Until then, a run of some stages only adds to the results.
clear_results() { : >"$GREENWAVE_TEST_RESULTS"; }

# Prints the last recorded line of each test file.
list_results() {
  awk '{ last[$1] = $0 } END { for (file in last) print last[file] }' "$GREENWAVE_TEST_RESULTS"
}

# Prints the test files that Vitest finds with these arguments.
list_files() { NO_COLOR=1 vitest list --filesOnly "$@" | awk '{ print $NF }' | LC_ALL=C sort; }

# Prints the test files on standard input whose last result matches a pattern. A file that has not
# run has the result "none".
filter_by_result() {
  awk -v pattern="$1" '
    FILENAME != "-" { result[$1] = $2; next }
    ($1 in result ? result[$1] : "none") ~ pattern
  ' "$GREENWAVE_TEST_RESULTS" -
}

# Runs the test files on standard input: with --resume those that have not passed, and with --failed
# those that have failed.
run_files() {
  local listed files
  local -A patterns=([all]=. [resume]='none|skipped|FAILED' [failed]=FAILED)
  listed=$(cat)
  if [ -z "$listed" ]; then echo 'Vitest has found no test files.' && return 1; fi
  mapfile -t files < <(filter_by_result "${patterns[$selection]}" <<<"$listed")
  if [ ${#files[@]} -eq 0 ]; then echo 'No test files are left to run.' && return; fi
  vitest run "${files[@]}"
}

run_tests() { list_files "$@" | run_files; }

# Runs a stage until its first failing command, and records its result and time.
run() {
  local started=$SECONDS result=passed
  echo "=== $1"
  (
    set -e
    "stage_$1"
  ) 2>&1 | tee "$logs/$1.log"
  if [ "${PIPESTATUS[0]}" -ne 0 ]; then
    result=FAILED
    {
      echo "=== Failures of $1"
      grep -E -m 1 -A 80 'Failed (Tests|Suites)|Unhandled Errors' "$logs/$1.log" ||
        tail -n 30 "$logs/$1.log"
    } >>"$logs/failures"
  fi
  printf '%-10s %s %5d s\n' "$1" "$result" $((SECONDS - started)) | tee -a "$logs/results"
}

# Runs stages in the background, one after another. `await_started` waits for all such stages and
# prints their output.
start() {
  (
    exit_on_interrupt
    for stage in "$@"; do run "$stage"; done
  ) >"$logs/$1.background" &
}
await_started() {
  wait
  cat "$logs"/*.background
  rm "$logs"/*.background
}

list_stages() { compgen -A function stage_ | cut -c7- | xargs; }

# Runs the stages that the user named, on the installed checkout.
run_selected() {
  if [ "$1" = --help ] || [ "$1" = -h ]; then
    sed -n '2,/^set /s/^# //p' ".ci/${0##*/}"
    echo "The stages are: $(list_stages)"
    exit 0
  fi
  for stage in "$@"; do
    if ! declare -F "stage_$stage" >/dev/null; then
      echo "Unknown stage $stage. The stages are: $(list_stages)" >&2
      exit 2
    fi
  done
  if [ "$1" != install ]; then npm run build:package || exit; fi
  for stage in "$@"; do run "$stage"; done
}

has_failed() { [ -e "$logs/failures" ]; }

# Lists the test files with the highest values in a column of the results.
print_slowest() {
  echo "=== Slowest test files by $1 time (all are in ${GREENWAVE_TEST_RESULTS#"$PWD/"})"
  list_results | LC_ALL=C sort -rn -k "$2,$2" |
    awk 'NR <= 15 { printf "%6.0f s elapsed %6.0f s processor  %s\n", $4, $5, $1 }'
}

# Says what a repeated run has left of the script's `tiers`. That fails it, unless stages were named.
check_remaining_files() {
  local count
  # shellcheck disable=SC2154
  count=$(list_files "${tiers[@]}" | filter_by_result 'none|FAILED' | wc -l)
  if [ "$count" -eq 0 ]; then return; fi
  echo "Test files that have failed or have not run: $count. To run them: .ci/${0##*/} --resume"
  [ ${#named_stages[@]} -gt 0 ]
}

# Lists the slowest test files, repeats the failures, prints the time of each stage, and exits.
finish() {
  print_slowest elapsed 4
  print_slowest processor 5
  if has_failed; then
    cat "$logs/failures"
    echo '=== Failed tests'
    grep -h ' FAIL ' "$logs"/*.log | sort -u
  fi
  echo '=== Stages, some of which may have run side by side'
  cat "$logs/results"
  printf '%-17s %5d s\n' total "$SECONDS"
  if [ "$selection" != all ] && ! check_remaining_files; then exit 1; fi
  if has_failed; then exit 1; fi
  exit 0
}
