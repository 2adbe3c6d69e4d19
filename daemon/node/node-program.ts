import { chmodSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { quote } from "../../scheduler/model/text/shell-word.ts";

/** Gives jobs the daemon's Node as `gpumesh-node`. `pool test` relies on it: no other interpreter is on every node. */
export function installNodeProgram(bin: string): void {
  const next = join(bin, "gpumesh-node.next");
  writeFileSync(next, `#!/bin/sh\nexec ${quote(process.execPath)} "$@"\n`);
  chmodSync(next, 0o755);
  renameSync(next, join(bin, "gpumesh-node"));
}
