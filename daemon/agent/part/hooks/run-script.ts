import { addAbortListener } from "node:events";
import { errorMessage } from "../../../../runtime/errors.ts";
import { startProgram } from "../../../executor/fork-server/fork-server.ts";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { dropPrivileges, runAs } from "../../../executor/run-as.ts";

const SCRIPT_MS_MAX = 60_000;
const OUTPUT_BYTES_MAX = 1024 * 1024;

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
  if (signal.aborted) return { output: "", fault: errorMessage(signal.reason) };
  const argv = [
    ...(as.kind === "user" ? dropPrivileges(as.user) : []),
    "/bin/sh",
    "-c",
    script,
    "sh",
    ...args,
  ];
  const program = startProgram({ argv, env: { PATH: systemPath, LC_ALL: "C" }, input });
  using _ = addAbortListener(signal, () => program.kill("SIGTERM", signal.reason));
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of program.stdout as AsyncIterable<Buffer>) {
    pieces.push(piece);
    bytes += piece.length;
    if (bytes > OUTPUT_BYTES_MAX)
      program.kill("SIGTERM", new Error(`a script wrote more than ${OUTPUT_BYTES_MAX} bytes`));
  }
  const fault = await program.ended.then(
    (end) =>
      end.code === 0 ? null : end.stderr.split("\n", 1)[0] || `a script ended with ${end.signal ?? end.code}`,
    errorMessage,
  );
  return { output: Buffer.concat(pieces).toString(), fault };
}
