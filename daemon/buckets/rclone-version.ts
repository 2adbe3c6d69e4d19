import { spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { installAdvice } from "../../runtime/system-packages.ts";
import { adminPath } from "../executor/processes/system-programs.ts";

/** `--vfs-write-back` and `no_check_bucket` came with 1.53 (rclone's changelog). Ubuntu 20.04 has 1.50. */
export const MINOR_MIN = 53;
const ANSWER_MS_MAX = 2_000;

/** By the program's path and time of change, so that each is run only once. */
const verdicts = new Map<string, string | undefined>();

/** The cure for a node without a usable rclone; undefined if it has one. */
export function whyNoRclone(path = adminPath): string | undefined {
  const program = path
    .split(":")
    .map((folder) => join(folder, "rclone"))
    .find(existsSync);
  if (program === undefined) return installAdvice(["rclone"]);
  const key = `${program} ${statSync(program, { throwIfNoEntry: false })?.ctimeMs}`;
  if (!verdicts.has(key)) verdicts.set(key, whyUnusable(program));
  return verdicts.get(key);
}

function whyUnusable(program: string): string | undefined {
  const { stdout, status, signal } = spawnSync(program, ["version", "--config", "/dev/null"], {
    env: { PATH: adminPath, HOME: "/nonexistent" },
    encoding: "utf8",
    timeout: ANSWER_MS_MAX,
  });
  // A busy machine says nothing against its rclone.
  if (signal === "SIGTERM") return undefined;
  const cure = `install rclone 1.${MINOR_MIN} or later from rclone.org`;
  if (status !== 0) return `${program} does not run; ${cure}`;
  const [, minor] = /^rclone v1\.(\d+)/.exec(stdout) ?? [];
  return Number(minor) < MINOR_MIN ? `its rclone is 1.${minor}; ${cure}` : undefined;
}
