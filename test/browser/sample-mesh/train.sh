#!/bin/sh
# Prints the log of a training run: train.sh --epochs N --pause SECONDS [--lr RATE --batch SIZE]
set -eu
epochs=$2 pause=$4 lr=${6:-0.001} batch=${8:-64}
mkdir -p out
printf '\033[1;34mINFO\033[0m loaded 1281167 samples in batches of %s\n' "$batch"
printf '\033[33mUserWarning: pin_memory has no effect with 0 workers\033[0m\n' >&2
awk -v epochs="$epochs" -v lr="$lr" -v batch="$batch" 'BEGIN {
  srand(lr * 1e6 + batch)
  floor = 0.3 + 0.06 * log(lr / 0.0008) ^ 2 + batch / 1500
  for (epoch = 1; epoch <= epochs; epoch++) {
    loss = floor + 3 / (1 + epoch / 4) + rand() / 15
    printf "\033[32mTRAIN\033[0m epoch=%d loss=%.4f val_loss=%.4f accuracy=%.3f\n", epoch, loss, loss + rand() / 10, 1 - loss / 5
  }
}' | while read -r line; do
  echo "$line"
  echo "$line" >out/model.pt
  sleep "$pause"
done
