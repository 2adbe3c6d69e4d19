#!/bin/sh
# Checks the format and the lint of the given files, or of all, and the types and dead code of the whole project.
set -u
status=0
oxfmt --check --no-error-on-unmatched-pattern "$@" || status=1
if [ -d site/node_modules ]; then
  tsc -p site --checkers 1 || status=1
else
  # Its lint needs the types of its packages, which `sh test/set-up.sh all` installs.
  set -- --ignore-pattern '/site/**' "$@"
fi
oxlint --no-error-on-unmatched-pattern "$@" || status=1
# Each further checker resolves the common types again.
tsc -p . --checkers 1 || status=1
tsc -p dashboard --checkers 1 || status=1
knip --cache || status=1
exit "$status"
