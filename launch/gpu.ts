import { describeGpuPart, gpuPartOf } from "../model/job/gpu-part.ts";
import type { JobSpec, NodeShape, Part } from "../model/job/job.ts";
import { isOn } from "../model/node/inventory.ts";
import { partAt } from "./gang.ts";
import type { LaunchInput } from "./launch-input.ts";

/**
 * Shows the part's GPUs to its processes, and no others. An empty list hides all GPUs, and `void` hides them from
 * containers that the processes start. In PCI bus order, CUDA's numbers are those of nvidia-smi.
 */
export function gpuEnvironment(input: LaunchInput): Readonly<Record<string, string>> {
  const { spec, attempt, partIndex, nodeGpus = [] } = input;
  const part = partAt(attempt, partIndex);
  const indexes = part.gpus.map((device) => nodeGpus.find((gpu) => isOn(gpu, device))?.index);
  const hasIndexes = indexes.length > 0 && !indexes.includes(undefined);
  const uuids = part.gpus.join(",");
  const gpuPart = gpuPartOf(spec.shape);
  return {
    CUDA_VISIBLE_DEVICES: visibleDevices(part, spec).join(","),
    CUDA_DEVICE_ORDER: "PCI_BUS_ID",
    NVIDIA_VISIBLE_DEVICES: uuids === "" ? "void" : uuids,
    ...(hasIndexes && { GPUMESH_GPU_INDEXES: indexes.join(",") }),
    ...(gpuPart?.kind === "fraction" ? { GPUMESH_GPU_FRACTION: describeGpuPart(gpuPart) } : {}),
  };
}

/** The names by which the part's processes know its GPUs: numbers or UUIDs. */
export function visibleDevices(
  { gpus, gpuIndexes }: Part,
  { container }: JobSpec,
): readonly (string | number)[] {
  // A container has only the job's GPUs, and CUDA numbers just these.
  return (container === undefined ? gpuIndexes : gpuIndexes?.map(placeAmong)) ?? gpus;
}

/**
 * Words in front of a command that replace the UUIDs by numbers if its Python has vLLM (vllm-project/vllm#13815) or
 * SGLang, which crash on UUIDs. Only the command can tell: the packages may come from an image or a setup.
 */
export function gpuNumberWords({ spec, attempt, partIndex, gpus }: LaunchInput): readonly string[] {
  const part = partAt(attempt, partIndex);
  if (gpus?.indexes === undefined || part.gpus.length === 0 || part.gpuIndexes !== undefined) return [];
  const numbers = visibleDevices({ ...part, gpuIndexes: gpus.indexes }, spec).join(",");
  return ["/bin/sh", "-c", GPU_NUMBER_SCRIPT, "sh", part.gpus.join(","), numbers];
}

const GPU_NUMBER_SCRIPT = `wants_numbers() (
  python=$(command -v python3 || command -v python)
  [ "$python" != /usr/bin/python3 ] || python=/usr/local/bin/python3
  for prefix in "\${python%/bin/*}" .venv "$HOME/.local"; do
    for found in "$prefix"/lib/python3*/*-packages/vllm-*-info "$prefix"/lib/python3*/*-packages/sglang-*-info; do
      [ ! -e "$found" ] || exit 0
    done
  done
  exit 1
)
if [ "$CUDA_VISIBLE_DEVICES" = "$1" ] && wants_numbers; then CUDA_VISIBLE_DEVICES=$2; fi
shift 2
exec "$@"`;

function placeAmong(index: number, _: number, all: readonly number[]): number {
  return all.filter((other) => other < index).length;
}

/**
 * Without these settings, JAX and TensorFlow take most of a GPU's memory at their start, even if other jobs have a
 * part of it.
 */
export function sharingSettings(shape: NodeShape): Readonly<Record<string, string>> {
  return gpuPartOf(shape)?.kind === "fraction"
    ? { XLA_PYTHON_CLIENT_PREALLOCATE: "false", TF_FORCE_GPU_ALLOW_GROWTH: "true" }
    : {};
}
