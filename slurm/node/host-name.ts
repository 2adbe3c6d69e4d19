import { isLoopback } from "../../launch/networks.ts";
import { quote } from "../../model/text/shell-word.ts";

/** As in `srun -w "$head" hostname --ip-address`, and `MASTER_ADDR=$(hostname)`. */
const ADDRESS_BY_NAME = /\bhostname +(?:-i|--ip-address)\b|="?(?:\$\(|`)hostname\b(?! +-I)/;

/**
 * Shell code that warns if a script needs the first node's host name to lead there, and it does not: its tasks would wait for
 * each other in silence. Debian's /etc/hosts gives that name 127.0.1.1.
 */
export function hostNameCode(script: string, [first = "", ...others]: readonly string[]): string {
  if (others.length === 0 || isLoopback(first) || !needsHostName(script)) return ":";
  const warning =
    "sbatch: warning: the host name %s does not resolve to %s, so tasks on other nodes may not reach it: " +
    String.raw`list the nodes' addresses and host names in /etc/hosts on each node\n`;
  return String.raw`if gm_host=$(hostname) && ! hostname -i 2>/dev/null | tr ' ' '\n' | grep -qvE '^(127\.|::1$|fe80:|$)'; then
printf ${quote(warning)} "$gm_host" ${quote(first)} >&2
fi`;
}

/** Accelerate replaces the default of `--rdzv-conf` that srun gives to torchrun (`_filter_args` in its utils/launch.py). */
function needsHostName(script: string): boolean {
  const commands = script.replaceAll(/^[ \t]*#.*/gm, "");
  return (
    ADDRESS_BY_NAME.test(commands) ||
    (commands.includes("accelerate") && /--rdzv[-_]backend[ =]c10d/.test(commands))
  );
}
