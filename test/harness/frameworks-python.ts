import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { FRAMEWORKS_PREFIX } from "../machine.ts";

/** Runs code in the Python that has `transformers`, with no variables but these, and returns its output. Needs `frameworks`. */
export async function runFrameworksPython(
  code: string,
  env: Readonly<Record<string, string>>,
): Promise<string> {
  const quiet = { HF_HUB_DISABLE_TELEMETRY: "1", HF_HUB_DISABLE_PROGRESS_BARS: "1" };
  const { stdout } = await promisify(execFile)(`${FRAMEWORKS_PREFIX}/bin/python`, ["-c", code], {
    env: { ...quiet, ...env },
  });
  return stdout.trim();
}
