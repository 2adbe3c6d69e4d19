import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { hostNameCode } from "./host-name.ts";

const ASKS = 'ip=$(srun -N1 -n1 -w "$head" hostname --ip-address)';
const NODES = ["10.0.0.1", "10.0.0.2"];

/** @param lookUp a command that stands for `hostname -i` */
function warning(script: string, lookUp: string, addresses: readonly string[]): string {
  const hostname = `hostname() { if [ "$1" = -i ]; then ${lookUp}; else echo gpu-1; fi; }`;
  return spawnSync("sh", ["-c", `${hostname}\n${hostNameCode(script, addresses)}`], { encoding: "utf8" })
    .stderr;
}

it.each([
  [ASKS, "echo 127.0.1.1"],
  ['export MASTER_ADDR="$(hostname -s)"', "false"],
  ["srun accelerate launch \\\n  --rdzv_backend c10d a.py", "echo ::1 127.0.0.1"],
])("warns of %j after %s", (script, lookUp) => {
  expect(warning(script, lookUp, NODES)).toContain("the host name gpu-1 does not resolve to 10.0.0.1");
});

it.each([
  [ASKS, "echo fe80::1 192.168.0.1", NODES],
  [ASKS, "false", ["10.0.0.1"]],
  [ASKS, "false", ["127.0.0.1", "127.0.0.2"]],
  [`# ${ASKS}`, "false", NODES],
  ['srun hostname; echo "on $(hostname)"; ip=$(hostname -I)', "false", NODES],
  ["srun torchrun --rdzv_backend c10d a.py", "false", NODES],
])("is silent for %j after %s on %j", (script, lookUp, addresses) => {
  expect(warning(script, lookUp, addresses)).toBe("");
});
