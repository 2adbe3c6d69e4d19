import { HANG_MODULES_NAME } from "../model/job/hang.ts";
import type { NodeEnvironment } from "./environment.ts";
import type { LaunchInput, LaunchRefused } from "./launch-input.ts";
import { layoutOf } from "./layout.ts";

/**
 * Adds the variables with which a job that has `onHang` can be dumped. The user's own values win.
 *
 * PyTorch appends the rank to both of its paths. Version 2.10 warns of the older name of the buffer size, but opens
 * the pipe of NCCL only for that name (c10d/ProcessGroupNCCL.hpp, DumpPipe).
 */
export function withHangVariables(
  input: LaunchInput,
  node: NodeEnvironment | LaunchRefused,
): NodeEnvironment | LaunchRefused {
  if (node.kind === "refused" || input.spec.onHang === undefined) return node;
  const { tmp } = layoutOf(input);
  const { pythonModules } = input.paths;
  const hasGpus = input.attempt.parts.some(({ gpus }) => gpus.length > 0);
  const environment = {
    GPUMESH_HANG_TEMP: tmp,
    GPUMESH_HANG_LOGS: node.logDirectory,
    [hasGpus ? "TORCH_NCCL_TRACE_BUFFER_SIZE" : "TORCH_FR_BUFFER_SIZE"]: "2000",
    TORCH_NCCL_DEBUG_INFO_PIPE_FILE: `${tmp}/nccl_trace_rank_`,
    TORCH_NCCL_DEBUG_INFO_TEMP_FILE: `${node.logDirectory}/nccl_trace_rank_`,
    ...node.environment,
    ...(pythonModules !== undefined && {
      PYTHONPATH: `${node.environment["PYTHONPATH"] ?? pythonModules}:${pythonModules}/${HANG_MODULES_NAME}`,
    }),
  };
  return { ...node, environment };
}
