import { quote } from "../../model/text/shell-word.ts";
import type { Call } from "./call.ts";
import { assign, carryVariables, enterCode } from "./shell-code.ts";

/** The answer to `rsh [OPTION...] HOST COMMAND...`, which mpirun calls. As on Slurm, its ranks get the script's variables. */
export function remoteShellCode(call: Call): string {
  const [host = "", ...words] = call.words.slice(call.words.findIndex((word) => !word.startsWith("-")));
  const { nodes } = call.allocation;
  const nth = nodes.findIndex(({ address, name, mpiName }) => [address, name, mpiName].includes(host));
  const node = nodes[nth];
  const own = node && { SLURM_NODEID: String(nth), SLURMD_NODENAME: node.address };
  const line = [
    `${enterCode(call)} 2>/dev/null`,
    carryVariables(call, { ...call.environment, ...own }).code,
    words.join(" "),
  ];
  return `${assign({ gm_line: line.join("\n") })}\nexec "$GPUMESH_BIN/gpumesh-rsh" ${quote(node?.name ?? host)} - <<END\n$gm_line\nEND`;
}
