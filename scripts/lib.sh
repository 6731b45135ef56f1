# shellcheck shell=bash
# What the other scripts share. Sourced, not run.

# In an empty environment bash has a PATH that its children do not get, and Go and npm have no place for their caches.
printenv PATH >/dev/null || export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
if [ -z "${HOME:-}" ]; then
  unset HOME # so that the tilde asks the user database
  export HOME=~
fi

say() { printf '\033[1m== %s\033[0m\n' "$*" >&2; }
fail() { printf '%s: %s\n' "$(basename "$0")" "$*" >&2; exit 1; }

# Says what this machine cannot do. A script that repeats these lines at its end names a file for them in omissions.
omissions=/dev/null
left_out() {
  say "left out: $*"
  printf '%s\n' "$*" >>"$omissions"
}

need_go() {
  command -v go >/dev/null || { [ -x /usr/local/go/bin/go ] && PATH=$PATH:/usr/local/go/bin; }
  command -v go >/dev/null || fail "Go is needed to build: https://go.dev/doc/install (version in go.mod)"
}

# The places that Reprise itself looks in, newest first.
postgres_bin() {
  local d
  for d in "${REPRISE_PG_BIN:-}" \
    "$(command -v postgres >/dev/null && dirname "$(readlink -f "$(command -v postgres)")")" \
    "$(command -v pg_config >/dev/null && pg_config --bindir 2>/dev/null)" \
    $(printf '%s\n' /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /opt/homebrew/opt/postgresql@*/bin /usr/local/opt/postgresql@*/bin | sort -rV); do
    if [ -n "$d" ] && [ -x "$d/postgres" ] && [ -x "$d/initdb" ]; then
      printf '%s\n' "$d"
      return 0
    fi
  done
  return 1
}

# Installs Debian packages or their Fedora counterparts where that needs no question: as root into the system. An ordinary
# user of a Debian system gets them unpacked into a folder of his own, which serves programs that need no set-up.
# shellcheck disable=SC2086 # each argument is a list of names
install_package() { # DEBIAN-PACKAGES FEDORA-PACKAGES
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    say "installing $1 (apt-get install)"
    # dpkg refuses to work without ldconfig on the PATH.
    apt-get update -qq && PATH=$PATH:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive \
      apt-get install -y -qq --no-install-recommends $1 >/dev/null
  elif [ "$(id -u)" = 0 ] && command -v dnf >/dev/null; then
    say "installing $2 (dnf install)"
    dnf install -y -q $2
  else
    return 1
  fi
}

# The folder with the packages that were unpacked. Servers refuse to run as root, and no other user can enter its home.
unpacked=${XDG_CACHE_HOME:-$HOME/.cache}/reprise/debian
[ "$(id -u)" != 0 ] || unpacked=/var/cache/reprise/debian

can_unpack() { command -v apt-get >/dev/null && command -v dpkg >/dev/null; }

# Unpacks a Debian package, and what it needs and the system lacks. apt checks the signatures. None of the package's
# scripts runs, so no service is enabled or started.
unpack_package() ( # DEBIAN-PACKAGE
  can_unpack || return 1
  umask 022
  say "unpacking $1 into $unpacked"
  local apt=(apt-get -qq -o Debug::NoLocking=true
    -o "Dir::State=$unpacked/state" -o Dir::State::status=/var/lib/dpkg/status -o "Dir::Cache=$unpacked/cache")
  mkdir -p "$unpacked/state/lists/partial" "$unpacked/cache/archives/partial"
  "${apt[@]}" update && "${apt[@]}" install -y --download-only --no-install-recommends "$1" >/dev/null || return 1
  local package
  for package in "$unpacked"/cache/archives/*.deb; do
    dpkg -x "$package" "$unpacked/root" && rm "$package" || return 1
  done
)

# Writes a starter with which an unpacked program finds its libraries, in whatever environment it is started.
write_starter() ( # PROGRAM FOLDER
  local libraries starter=$2/${1##*/}
  umask 022
  libraries=$(printf '%s:' "$unpacked"/root/usr/lib/*-linux-gnu "$unpacked"/root/lib/*-linux-gnu)
  mkdir -p "$2"
  # Another run may be using the old one.
  printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s" "$@"\n' "${libraries%:}" "$1" >"$starter.$$"
  chmod +x "$starter.$$"
  mv "$starter.$$" "$starter"
)

# Reports whether a program is installed or unpacked, and puts it on the PATH.
finds_program() { # PROGRAM
  command -v "$1" >/dev/null && return 0
  local folder
  for folder in /usr/sbin "$unpacked"/root/usr/{bin,sbin}; do
    if [ -x "$folder/$1" ]; then
      write_starter "$folder/$1" "$unpacked/tools" || return 1
      PATH=$PATH:$unpacked/tools
      return 0
    fi
  done
  return 1
}

use_unpacked_postgres() {
  local bin program
  bin=$(printf '%s\n' "$unpacked"/root/usr/lib/postgresql/*/bin | sort -rV | head -n 1)
  for program in "$bin"/*; do
    write_starter "$program" "$unpacked/bin"
  done
  export REPRISE_PG_BIN=$unpacked/bin
}

# Finds the certificates that downloads are checked with.
need_certificates() {
  [ "$(uname)" = Linux ] && [ -z "${SSL_CERT_FILE:-}${SSL_CERT_DIR:-}" ] || return 0
  local bundle
  for bundle in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem; do
    [ ! -e "$bundle" ] || return 0
  done
  install_package ca-certificates ca-certificates && return 0
  local mozilla=$unpacked/root/usr/share/ca-certificates/mozilla
  if [ -d "$mozilla" ] || unpack_package ca-certificates; then
    export SSL_CERT_DIR=$mozilla
  else
    left_out "certificates (install ca-certificates): Go cannot download modules that are not here yet"
  fi
}

# Finds PostgreSQL's server programs, or installs them.
need_postgres() {
  if ! postgres_bin >/dev/null; then
    # The package would start a server of its own; Reprise starts a private one.
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null && [ ! -e /etc/postgresql-common/createcluster.conf ]; then
      mkdir -p /etc/postgresql-common
      echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf
    fi
    install_package postgresql postgresql-server || [ -d "$unpacked/root/usr/lib/postgresql" ] || unpack_package postgresql || true
  fi
  if ! postgres_bin >/dev/null && [ -d "$unpacked/root/usr/lib/postgresql" ]; then
    use_unpacked_postgres
  fi
  postgres_bin >/dev/null || fail "PostgreSQL's server programs (postgres, initdb) are needed and were not found.
  Debian, Ubuntu:  sudo apt-get install postgresql
  Fedora, RHEL:    sudo dnf install postgresql-server
  macOS:           brew install postgresql@17
  elsewhere:       set REPRISE_PG_BIN to the folder that holds them"
  say "PostgreSQL programs: $(postgres_bin)"
}

postgres_major() { # FOLDER
  "$1/postgres" --version | sed -E 's/^[^0-9]*([0-9]+).*/\1/'
}

# Prints the folder with the programs of a major version of PostgreSQL: an installed one, or conda-forge's if micromamba
# is there to fetch it. That lies beside the unpacked packages, where the server's user can read it.
postgres_of_version() ( # MAJOR
  local folder fetched=${unpacked%/*}/postgresql-$1
  for folder in "$(postgres_bin)" "/usr/lib/postgresql/$1/bin" "/usr/pgsql-$1/bin" \
    {/opt/homebrew,/usr/local}/opt/"postgresql@$1"/bin; do
    if [ -x "$folder/initdb" ] && [ "$(postgres_major "$folder")" = "$1" ]; then
      printf '%s\n' "$folder"
      return 0
    fi
  done
  fetch_from_conda_forge "postgresql=$1" "$fetched" && printf '%s\n' "$fetched/bin"
)

# Installs a package into a folder of its own, unless it is there already. That needs micromamba.
fetch_from_conda_forge() ( # PACKAGE FOLDER
  umask 022
  [ ! -e "$2/complete" ] || return 0 # an interrupted installation may have the programs, and lack their libraries
  command -v micromamba >/dev/null || return 1
  say "fetching $1 into $2 (micromamba create)"
  rm -rf "$2"
  micromamba create --yes --quiet --always-copy --prefix "$2" --override-channels -c conda-forge "$1" >&2 &&
    touch "$2/complete"
)

# Reports whether the Node client can be tested. Installs its packages, and Node where possible.
have_node() {
  finds_node || fetch_node || return 1
  local client=scripts/clients/node
  [ ! $client/node_modules/.package-lock.json -nt $client/package-lock.json ] || return 0
  (cd $client && npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error) ||
    fail "npm ci failed in $client"
}

oldest_node=26
finds_node() {
  command -v npm >/dev/null && [ "$(node -p 'parseInt(process.versions.node)')" -ge $oldest_node ]
}

# Puts conda-forge's Node on the PATH, because those of the distributions are too old.
fetch_node() {
  local fetched=${unpacked%/*}/node-$oldest_node
  fetch_from_conda_forge "nodejs=$oldest_node" "$fetched" && PATH=$fetched/bin:$PATH && finds_node
}

# Reports whether the Python client can be checked, and names the interpreter in REPRISE_PYTHON. The system's packages
# serve only the system's interpreter, which need not be the first on the PATH.
have_python() {
  finds_python && return 0
  install_package "python3-psycopg python3-mypy python3-flake8" "python3-psycopg3 python3-mypy python3-flake8" &&
    finds_python
}

finds_python() {
  local python
  for python in "${REPRISE_PYTHON:-python3}" /usr/bin/python3; do
    if "$python" -c 'import psycopg, mypy, flake8' 2>/dev/null; then
      REPRISE_PYTHON=$("$python" -c 'import sys; print(sys.executable)')
      export REPRISE_PYTHON
      return 0
    fi
  done
  return 1
}

# Reports whether Message DB's SQL is there, and names its folder in REPRISE_MESSAGE_DB.
have_message_db() {
  local version=1.3.1
  local home=${XDG_CACHE_HOME:-$HOME/.cache}/reprise/message-db-$version
  local sql=${REPRISE_MESSAGE_DB:-$home/node_modules/@eventide/message-db/database}
  if [ ! -d "$sql" ] && command -v npm >/dev/null; then
    npm install --prefix "$home" --ignore-scripts --no-audit --no-fund "@eventide/message-db@$version"
  fi
  [ -d "$sql" ] && export REPRISE_MESSAGE_DB=$sql
}

# Reports whether the real workers of the recipes for job queues are there, and names their folder in REPRISE_JOB_QUEUES.
have_job_queues() {
  local boss=12.45.0 former_boss=10.4.2 graphile=0.18.1
  local home=${XDG_CACHE_HOME:-$HOME/.cache}/reprise/job-queues-$boss-$former_boss-$graphile
  local modules=${REPRISE_JOB_QUEUES:-$home/node_modules}
  finds_node || return 1
  if [ ! -d "$modules" ]; then
    npm install --prefix "$home" --ignore-scripts --no-audit --no-fund "pg-boss@$boss" \
      "pg-boss-10@npm:pg-boss@$former_boss" "graphile-worker@$graphile"
  fi
  [ -d "$modules" ] && export REPRISE_JOB_QUEUES=$modules
}

# Reports whether the server can write money with a decimal comma. Compiles that locale where possible.
have_brazilian_locale() {
  locale -a | grep -qx pt_BR.utf8 && return 0
  [ -e /usr/share/i18n/locales/pt_BR ] || install_package locales glibc-locale-source || return 1
  [ "$(id -u)" = 0 ] && localedef -i pt_BR -f UTF-8 pt_BR.UTF-8
}

# Reports whether the example for JDBC can be run, and names the driver's class path in REPRISE_JDBC.
have_jdbc() {
  local jars=$unpacked/root/usr/share/java
  command -v javac >/dev/null || install_package default-jdk-headless java-devel || return 1
  [ -z "${REPRISE_JDBC:-}" ] || return 0
  [ -e /usr/share/java/postgresql.jar ] || [ -e "$jars/postgresql.jar" ] || unpack_package libpostgresql-jdbc-java || return 1
  export REPRISE_JDBC="$jars/*:/usr/share/java/postgresql.jar"
}

# Reports whether the race detector can be built, which needs a C compiler. Installs one where possible.
have_race() {
  builds_race && return 0
  install_package gcc gcc && install_package libc6-dev glibc-devel && builds_race
}

builds_race() { CGO_ENABLED=1 go build -race runtime/cgo 2>/dev/null; }

# Builds the program, for the platform that GOOS and GOARCH name. The same source makes the same bytes in any folder. It
# says the commit that it was built from where git knows it.
build_program() { # FILE [MORE-FLAGS]
  local stamp=false
  ! git rev-parse --quiet --verify HEAD >/dev/null 2>&1 || stamp=auto
  CGO_ENABLED=0 go build -trimpath -buildvcs=$stamp "${@:2}" -o "$1" ./cmd/reprise
}

build_reprise() { build_program bin/reprise; }
