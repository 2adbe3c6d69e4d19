# Answers one round of `nvidia-smi --query-gpu` from the output of `nvidia-smi -q -x`.
# args: the command line. lost: the indexes of lost GPUs, each between commas. later: not the first round of a loop.
BEGIN {
  RS = "<"; FS = ">"; gpus = 0
  LOSS = "GPU is lost.  Reboot the system to recover this GPU\n\n"
  ECC = "ecc.errors.uncorrected.volatile.total"
  unit["utilization.gpu"] = unit["utilization.memory"] = " [%]"; unit["memory.used"] = " [MiB]"; unit["power.draw"] = unit["power.limit"] = " [W]"
}

$1 ~ /^gpu id=/ { split($1, quoted, "\""); bus[gpus] = quoted[2] }
$1 == "uuid" { note("uuid", $2) }
$1 == "gpu_util" { note("utilization.gpu", $2) }
$1 == "memory_util" { note("utilization.memory", $2) }
$1 == "used" && !inside["mig_devices"] { note("memory.used", $2) }
$1 == "gpu_temp" { sub(/ C/, "", $2); note("temperature.gpu", $2) }
$1 ~ /^[a-z_]*power_draw$/ { note("power.draw", $2) }
$1 ~ /^[a-z_]*power_limit$/ { note("power.limit", $2) }
$1 ~ /^.ram_uncorrectable/ && inside["volatile"] && $2 ~ /^[0-9]/ { cell[gpus, ECC] += $2 }
$1 == "gpu_recovery_action" { note($1, $2); knows_recovery = 1 }
$1 == "/gpu" { gpus++ }
{ name = $1; is_end = sub(/^\//, "", name); inside[name] = !is_end }

END {
  count = split(option("--query-gpu="), fields, ",")
  if (args ~ /gpu_recovery_action/ && !knows_recovery) fail(2, "Field \"gpu_recovery_action\" is not a valid field to query.\n")
  for (gpu = 0; gpu < gpus && !later; gpu++) {
    if (!is_lost(gpu)) continue
    if (option("-i ") ~ /GPU-/) fail(255, "Problem with GPU " substr(bus[gpu], 5) ": " LOSS)
    if (is_chosen(gpu)) fail(15, "Unable to determine the device handle for GPU" substr(bus[gpu], 5) ": " LOSS)
  }
  if (!later && args !~ /noheader/) for (at = 1; at <= count; at++) put(at, title(fields[at]))
  for (gpu = 0; gpu < gpus; gpu++)
    if (is_chosen(gpu)) for (at = 1; at <= count; at++) put(at, reading(gpu, fields[at]))
}

function note(field, text) { if (cell[gpus, field] == "" && text != "N/A") cell[gpus, field] = text }
function option(start) { return match(args, start "[^ ]*") ? substr(args, RSTART + length(start), RLENGTH - length(start)) : "" }
function is_lost(gpu) { return index(lost, "," gpu ",") }
function is_chosen(gpu) { return option("-i ") == "" || index(args, bus[gpu]) || index(args, cell[gpu, "uuid"]) }
function put(column, text) { printf "%s%s", text, (column < count ? ", " : "\n") }
function fail(code, text) { print text; exit code }
function title(field) { sub(/throttle/, "event", field); return field unit[field] }

function reading(gpu, field, text) {
  if (is_lost(gpu) && field ~ /memory.used|power.limit/) return "[GPU is lost]"
  text = cell[gpu, field]
  if (args ~ /nounits/) sub(/ .*/, "", text)
  return text == "" ? "[N/A]" : text
}
