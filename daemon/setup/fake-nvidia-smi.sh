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
# Its utilization wavers below that process's FAKE_GPU_PERCENT.
sample() {
  grep -aHos -f "$uuids" -e 'FAKE_GPU_PERCENT=[0-9]*' /proc/[0-9]*/environ | awk -F '[:=]' '
    BEGIN { srand() }
    NF == 3 { percent[$1] = $3 > 100 ? 100 : $3 }
    NF == 2 { holder[$2] = $1 }
    NF == 1 {
      level = !($1 in holder) ? 0 : (holder[$1] in percent) ? percent[holder[$1]] : 95
      use = int(level * (1 - rand() / 10) + 0.5)
      printf "%s, %d %%, %d MiB, %d, %.2f W, 400.00 W\n", $1, use, 720 * level, 30 + 0.4 * use, 60 + 3 * use
    }' - "$uuids"
}

case $* in
  '-q -x') report ;;
  '' | -L) awk -v name="$name" '{ printf "GPU %d: %s (UUID: %s)\n", NR - 1, name, $0 }' "$uuids" ;;
  --query-compute-apps=* | --gpu-reset*) ;;
  --query-gpu=*' --format=csv -l '*)
    echo 'uuid, utilization.gpu [%], memory.used [MiB], temperature.gpu, power.draw [W], power.limit [W]'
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
