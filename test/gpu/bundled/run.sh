#!/bin/sh
# Checks gpumesh on this machine's GPU. --help names the parts.
set -eu
here=$(dirname -- "$0")
exec "$here/gpumesh/bin/node" "$here/main.ts" "$@"
