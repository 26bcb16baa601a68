# What the scripts in this folder share. It must work with the bash 3.2 and the BSD tools of macOS, and in Git Bash.
# shellcheck shell=bash disable=SC2034

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
mkdir -p "${CARGO_TARGET_DIR:-target}"
target=$(cd "${CARGO_TARGET_DIR:-target}" && pwd)
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
oldest_rust=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
wasm='wasm32-unknown-unknown'
release_files=$target/release-files

PYTHON_TOOLS=(python=3.11 mypy=2.3.0 ruff=0.16.9)
SCRIPT_TOOLS=(shellcheck=0.11.0 actionlint=1.7.12)
# Both of these forget every server if they are given an empty slot map.
REDIS_PY=redis==5.3.1
IOREDIS=ioredis@5.11.1

has() { command -v "$1" > /dev/null; }

fail() {
  echo "$0: $1" >&2
  exit 1
}

check_tag() {
  [ "$1" = "v$version" ] || fail "Cargo.toml has version $version, so the tag must be v$version, not '$1'"
}

# left_out REASON WHAT: says that something is not checked. The tests do the same, in tests/support/left_out.rs.
left_out() { echo "LEFT OUT, because $1: $2" | tee -a "${GRANARY_LEFT_OUT:-/dev/null}"; }

begin_list_of_left_out() {
  export GRANARY_LEFT_OUT=$target/left-out.txt
  : > "$GRANARY_LEFT_OUT"
}

# Prints all that scripts and tests have left out, under a heading for each reason.
print_list_of_left_out() {
  printf '\nEverything that ran has passed.\n'
  sort -u "$GRANARY_LEFT_OUT" | awk -F': ' '
    $1 != reason { reason = $1; print reason ":" }
    { print "  " substr($0, length(reason) + 3) }
    END { if (!NR) print "Nothing was left out." }'
}

# timed NAME COMMAND...: runs a step of `.ci/run`, and notes its time for `print_times`. In a subshell, that does not
# include the time of background jobs that end meanwhile.
timed() (
  TIMEFORMAT="%0R %0U %0S $1"
  shift
  { time "$@" 2>&3 3>&-; } 3>&2 2>> "${GRANARY_TIMES:-/dev/null}"
)

begin_list_of_times() {
  export GRANARY_TIMES=$target/times.txt
  : > "$GRANARY_TIMES"
}

print_times() {
  printf '\nSeconds for each step. Steps overlap, and the whole run took %s.\nelapsed     CPU\n' "$SECONDS"
  awk '/^[0-9]+ [0-9]+ [0-9]+ / { printf "%7d %7d ", $1, $2 + $3; sub(/^[0-9]+ [0-9]+ [0-9]+/, ""); print }' "$GRANARY_TIMES"
}

# The process and the name of each command that `begin_in_background` has started, as PROCESS:NAME.
background_jobs=

# begin_in_background FUNCTION: runs it beside the script, and keeps its output for `finish_background`.
begin_in_background() {
  # In a process group of its own, so that all of it can be stopped if the script ends first.
  set -m
  "$1" < /dev/null > "$target/$1.log" 2>&1 &
  background_jobs="$background_jobs $!:$1"
  # The tests cannot start until they are built, so their build should get a whole core.
  renice -n 3 -g "$!" > /dev/null 2>&1 || true
  set +m
  trap stop_background EXIT
}

stop_background() {
  local job
  for job in $background_jobs; do kill -- "-${job%:*}" 2> /dev/null || true; done
}

# finish_background --all|--ended: waits for those commands, prints their output, and fails if one has failed. With
# --ended, it skips those that still run.
finish_background() {
  local job status running=
  for job in $background_jobs; do
    if [ "$1" = --ended ] && kill -0 "${job%:*}" 2> /dev/null; then
      running="$running $job"
      continue
    fi
    status=0
    wait "${job%:*}" || status=$?
    cat "$target/${job#*:}.log"
    [ "$status" = 0 ] || fail "${job#*:} has failed, as shown above"
  done
  background_jobs=$running
}

# Runs a download, which may hang, for ten minutes at most.
with_time_limit() {
  if has timeout; then timeout --foreground 600 "$@"; else "$@"; fi
}

# one_at_a_time COMMAND...: first waits until no other script is running a command in this way. macOS has no `flock`.
one_at_a_time() {
  local lock=$target/tools.lock owner status=0 deadline=$((SECONDS + 1260))
  until (set -o noclobber && echo "$$" > "$lock") 2> /dev/null; do
    # An empty lock, or one whose process number is in use again, would never go. This is enough time for two downloads.
    if [ "$SECONDS" -ge "$deadline" ]; then
      echo "gave up waiting for $lock: delete it if no other script is running" >&2
      return 1
    fi
    # A script that was killed leaves its lock behind.
    if read -r owner 2> /dev/null < "$lock" && ! kill -0 "$owner" 2> /dev/null; then rm -f "$lock"; else sleep 1; fi
  done
  "$@" || status=$?
  rm -f "$lock"
  return "$status"
}

folder_of_tools() { echo "$target/tools/$(echo "$*" | tr ' =' '+-')"; }

install_tools() {
  local conda tools
  tools=$(folder_of_tools "$@")
  # Another script may have installed them while this one waited.
  [ ! -e "$tools/installed" ] || return 0
  conda=$(command -v micromamba || command -v conda) || return
  with_time_limit "$conda" create -y -q -p "$tools" --override-channels -c conda-forge "$@" && touch "$tools/installed"
}

# use_tools PACKAGE...: puts these packages of conda-forge first on the path. They are installed in the target folder.
use_tools() {
  local tools
  tools=$(folder_of_tools "$@")
  # Two installations at once can damage conda's cache.
  [ -e "$tools/installed" ] || one_at_a_time install_tools "$@" || return
  PATH=$tools/bin:$PATH
}

# need PROGRAM [PACKAGE]: whether the program is there, or could be installed. Only on a machine for CI, or as root, does
# this change the system.
need() {
  local as_root=(env DEBIAN_FRONTEND=noninteractive) package=${2:-$1}
  if has "$1"; then
    return
  elif [ -z "${CI:-}" ] && [ "$(id -u)" != 0 ]; then
    return 1
  elif has apt-get; then
    [ "$(id -u)" = 0 ] || as_root=(sudo -n "${as_root[@]}")
    [ -n "${has_package_lists:-}" ] || with_time_limit "${as_root[@]}" apt-get update -qq || true
    has_package_lists=yes
    with_time_limit "${as_root[@]}" apt-get install -y -qq --no-install-recommends "$package" > /dev/null
  elif has brew; then
    brew install --quiet "$package"
  fi
  has "$1"
}

# Installs the clients of tests/serve/failover.rs into the target folder, where Python and Node.js then find them.
install_redis_clients() {
  local folder
  folder=$(folder_of_tools "$REDIS_PY" "$IOREDIS")
  export PYTHONPATH=$folder NODE_PATH=$folder/node_modules
  mkdir -p "$folder"
  [ -d "$folder/redis" ] || with_time_limit python3 -m pip install --quiet --target "$folder" "$REDIS_PY"
  [ -d "$NODE_PATH/ioredis" ] || with_time_limit npm install --silent --ignore-scripts --prefix "$folder" "$IOREDIS"
}

# A test that misses one of these says so itself.
install_what_tests_use() {
  local program
  for program in zsh fish mandoc; do need "$program" || true; done
  install_redis_clients || true
  if [ "$(uname)" = Linux ]; then
    need redis-cli redis-tools || true
    need strace || true
    need unshare util-linux || true
    need ip iproute2 || true
  else
    left_out "this is not Linux" "the tests that only Linux compiles"
  fi
}

# Lists what `cargo test` has skipped. The ignored test in judge::node is a program for other tests.
leave_out_slow_tests() {
  local name names
  names=$(cargo test --release --locked --quiet --test all -- --list --ignored | sed -n '/^judge::node::/d; s/: test$//p')
  for name in $names; do
    left_out "it takes too long" "the test $name"
  done
  [ -n "${GRANARY_LONG+set}" ] || left_out "it takes too long" "the long form of the tests: GRANARY_LONG=1"
}

# Makes the oldest Rust that Cargo.toml names, with the target of the page, the one that `cargo` runs.
use_oldest_rust() {
  use_tools "rust=$oldest_rust" "rust-std-$wasm=$oldest_rust" && return
  has rustup && with_time_limit rustup toolchain install "$oldest_rust" --profile minimal --target "$wasm" &&
    export RUSTUP_TOOLCHAIN=$oldest_rust
}

# Makes the profile `page` less optimized than for the page that people get, to save time.
use_quick_page_profile() {
  export CARGO_PROFILE_PAGE_LTO=off CARGO_PROFILE_PAGE_OPT_LEVEL=1
}

# lint_python FOLDER: checks its format, lints and types.
lint_python() {
  if use_tools "${PYTHON_TOOLS[@]}"; then
    ruff format --no-cache --config tests/tla/ruff.toml --diff "$1"
    ruff check --no-cache --config tests/tla/ruff.toml "$1"
    mypy --strict --python-version 3.10 --cache-dir "$target/mypy/$1" "$1"
  else
    left_out "mypy and ruff cannot be installed with conda" "the format, lints and types of $1"
  fi
}

has_python() { has python3 && python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))'; }
