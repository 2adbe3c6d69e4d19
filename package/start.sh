#!/bin/sh
# Starts gpumesh, or gpumeshd by that name, with the Node beside it.
bin=$(readlink -f -- "$0")
bin=${bin%/*}
case ${0##*/} in
  gpumeshd) exec "$bin/node" "$bin/../lib/daemon/main.js" "$@" ;;
  # Without the dashes, Node takes the --env-file of a job for its own.
  *) exec "$bin/node" -- "$bin/../lib/cli/main.cjs" "$@" ;;
esac
