#!/bin/sh
# Installs the x64 archive of `npm run package` with sudo, and runs a job on it. The service stays installed, so use a
# disposable machine.
set -eu

fail() {
  echo "try-release.sh: $*" >&2
  exit 1
}

[ $# = 2 ] || fail "usage: sh package/try-release.sh VERSION FOLDER"
version=$1 dist=$2
[ ! -e /opt/gpumesh ] || fail "gpumesh is installed here already. Use a disposable machine"

(cd -- "$dist" && sha256sum --check --strict SHA256SUMS)
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT
tar -xzf "$dist/gpumesh-$version-linux-x64.tar.gz" -C "$unpacked" --strip-components=1
# The installer prints a join token, which must not reach a public log.
sudo sh "$unpacked/install.sh" init --no-packages >/dev/null

# The job's output shows that it ran, and that the release is the installed version.
output=$(gpumesh run -- cat /opt/gpumesh/current/build) || fail "the job failed: $output"
case $output in
  "$version "*) echo "gpumesh $version is installed, and has run a job" ;;
  *) fail "the job should print the version $version, but printed: $output" ;;
esac
