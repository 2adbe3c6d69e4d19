import { join } from "node:path";
import { writeDisposable } from "../../runtime/node-files.ts";
import { quote } from "../../model/text/shell-word.ts";

/** Gives jobs the daemon's Node as `gpumesh-node`. `pool test` relies on it: no other interpreter is on every node. */
export function installNodeProgram(bin: string): void {
  writeDisposable(join(bin, "gpumesh-node"), `#!/bin/sh\nexec ${quote(process.execPath)} "$@"\n`, 0o755);
}
