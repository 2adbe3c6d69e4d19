#!/bin/sh
# Stands in for nvidia-smi in a development mesh. The file `uuids` beside it has one line for each GPU.
set -eu
uuids=$(dirname -- "$0")/uuids
name='Fake A100-80GB'

report() {
  echo '<?xml version="1.0" ?>'
  echo '<nvidia_smi_log><driver_version>570.0</driver_version>'
  # Minor numbers begin above those of real GPUs, whose users would otherwise count as users of these.
  awk -v name="$name" '{
    printf "<gpu id=\"00000000:%02X:00.0\"><product_name>%s</product_name><uuid>%s</uuid>", NR, name, $0
    printf "<minor_number>%d</minor_number>", 100 + NR
    print "<fb_memory_usage><total>81920 MiB</total><used>0 MiB</used></fb_memory_usage></gpu>"
  }' "$uuids"
  echo '</nvidia_smi_log>'
}

# A GPU looks busy while a process has its uuid in the environment, as a job has in CUDA_VISIBLE_DEVICES.
sample() {
  busy=$(grep -ahosFf "$uuids" /proc/[0-9]*/environ || true)
  while read -r uuid; do
    case $busy in
      *"$uuid"*) echo "$uuid, 95 %, 61440 MiB, 65, 350 W" ;;
      *) echo "$uuid, 0 %, 0 MiB, 30, 60 W" ;;
    esac
  done <"$uuids"
}

case $* in
  '-q -x') report ;;
  '' | -L) awk -v name="$name" '{ printf "GPU %d: %s (UUID: %s)\n", NR - 1, name, $0 }' "$uuids" ;;
  --query-compute-apps=* | --gpu-reset*) ;;
  --query-gpu=*' --format=csv -l '*)
    echo 'uuid, utilization.gpu [%], memory.used [MiB], temperature.gpu, power.draw [W]'
    while :; do
      sample
      sleep "$4"
    done
    ;;
  *)
    echo "nvidia-smi: these GPUs are not real, so there is no answer to: $*" >&2
    exit 2
    ;;
esac
