import { partAt } from "./gang.ts";
import { visibleDevices } from "./gpu.ts";
import type { LaunchInput } from "./launch-input.ts";

/** The devices of each node, for DeepSpeed's launcher. */
const WORLD = "GPUMESH_DEEPSPEED_WORLD";

/**
 * A call of DeepSpeed's launcher for one node, in a shell that has torchrun's variables (`PET_*`). The `deepspeed`
 * command is no alternative: it would call the other nodes by ssh, and take the machine's first GPUs
 * (deepspeed/launcher/runner.py, `main`).
 */
export function deepspeedCall(interpreter: string): string {
  const world = `--world_info "$${WORLD}"`;
  const meeting = '--master_addr "$PET_MASTER_ADDR" --master_port "$PET_MASTER_PORT"';
  return `${interpreter} -m deepspeed.launcher.launch ${world} --node_rank "$PET_NODE_RANK" ${meeting}`;
}

/**
 * The variable that such a call needs; nothing for other lines. The launcher numbers the nodes by their order in the
 * text. A JavaScript object would not keep that order, because it puts names that are whole numbers first.
 *
 * @param processes the number of processes on a part of the gang
 */
export function deepspeedEnvironment(
  { spec, attempt }: LaunchInput,
  line: string,
  processes: (part: number) => number,
): Readonly<Record<string, string>> {
  if (!line.includes(WORLD)) return {};
  const nodes = attempt.parts.map(({ node }, part) => {
    const devices = visibleDevices(partAt(attempt, part), spec);
    const own =
      devices.length > 0 ? devices.slice(0, processes(part)) : Array.from({ length: processes(part) }).keys();
    return `${JSON.stringify(node)}:${JSON.stringify([...own])}`;
  });
  const text = Buffer.from(`{${nodes.join(",")}}`).toString("base64");
  return { [WORLD]: text.replaceAll("+", "-").replaceAll("/", "_") };
}
