import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { LOGS_FOLDER_NAME } from "../../../launch/layout.ts";
import type { LogShipper } from "../../artifacts/logs/log-shipper.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { runScript } from "../part/hooks/run-script.ts";
import type { PartRunner } from "../part/part-runner.ts";

/** Completes these logs of a part from their copies on other nodes, after a reboot has ended the part. */
export async function restoreLogs(
  shipper: LogShipper,
  { entry, handle, owner }: PartRunner,
  logs: readonly CommandLog[],
): Promise<void> {
  const folder = join(handle.dir, LOGS_FOLDER_NAME);
  const shipped = logs
    .flatMap(({ name, stdoutPath, stderrPath }) =>
      [...new Set([stdoutPath, stderrPath])].map((path) => ({ name, path, owner })),
    )
    .filter(({ path }) => dirname(path) === folder);
  const absent = shipped.map(({ path }) => path).filter((path) => !existsSync(path));
  if (absent.length > 0) await runScript('touch "$@"', absent, owner?.toString());
  const attempt = { jobId: entry.job, attempt: entry.attempt.number };
  await Promise.all(shipped.map((log) => shipper.restore(attempt, log)));
}
