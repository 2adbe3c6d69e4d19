#!/bin/sh
# usage: save-on-order.sh FILE
# Prints the data set and the newest checkpoint. Then saves this node's part of each step that FILE names, until FILE says exit.
set -eu
mkdir -p "$GPUMESH_CHECKPOINT_DIR"
cd "$GPUMESH_CHECKPOINT_DIR"
for newest in step-*; do :; done
echo "attempt $GPUMESH_ATTEMPT reads $(cat "${GPUMESH_DATA_words:?}/word") and $(cat "$newest"/* 2>/dev/null | xargs)"

while sleep 0.2; do
  order=$(cat "$1" 2>/dev/null) || continue
  [ "$order" != exit ] || exit 0
  [ ! -d "./$order" ] || continue
  mkdir "$order"
  echo "$order/$GPUMESH_NODE_INDEX" >"$order/part-$GPUMESH_NODE_INDEX"
  touch "$GPUMESH_CHECKPOINT_MARK"
  echo "saved $order"
done
