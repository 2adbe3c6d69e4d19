import { execFile } from "node:child_process";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";

const SCRIPT_MS_MAX = 60_000;

/** Runs a shell script as the job's user, so that no link of the job can mislead the daemon. Returns why it failed, or null. */
export async function runScript(
  script: string,
  args: readonly string[],
  user: string | undefined,
  signal?: AbortSignal,
): Promise<string | null> {
  return (await readScript(script, args, user, signal)).fault;
}

/** The same, and returns its stdout too. `input` is its stdin. */
export async function readScript(
  script: string,
  args: readonly string[],
  user: string | undefined,
  signal = AbortSignal.timeout(SCRIPT_MS_MAX),
  input?: string,
): Promise<{ readonly output: string; readonly fault: string | null }> {
  const as = runAs(user);
  if (as.kind === "refused") return { output: "", fault: as.reason };
  const argv = ["/bin/sh", "-c", script, "sh", ...args];
  const [program = "", ...words] = as.kind === "user" ? asUser(as.user, argv) : argv;
  return new Promise((resolve) => {
    const { stdin } = execFile(
      program,
      words,
      { env: { PATH: systemPath, LC_ALL: "C" }, signal },
      (error, output, stderr) =>
        resolve({ output, fault: error && (stderr.split("\n", 1)[0] || error.message) }),
    );
    // A script may end without reading it.
    if (input !== undefined) stdin?.on("error", () => undefined).end(input);
  });
}
