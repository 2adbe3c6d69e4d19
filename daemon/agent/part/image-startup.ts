/**
 * An image may set up its environment by a script: BASH_ENV, or its entry point. One command of each part runs these as
 * the job's user, and saves the resulting variables for all later commands.
 */
import { join } from "node:path";
import { REMOTE_FOLDER_NAME } from "../../../launch/layout.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { quote } from "../../../model/text/shell-word.ts";
import type { ImageConfig } from "../../executor/executor.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";

type Variables = Readonly<Record<string, string>>;

export const IMAGE_STARTUP = "entrypoint";
export const STARTUP_SECONDS_MAX = 300;

const SAVED_FILE = join(REMOTE_FOLDER_NAME, "entrypoint.env");
const SAVED_BYTES_MAX = 2 ** 20;
const SHELL_STATE: ReadonlySet<string> = new Set(["_", "OLDPWD", "PWD", "SHLVL"]);

/**
 * The command that runs the image's scripts; null if there are none.
 *
 * @param environment of the whole part
 */
export function planImageStartup(
  image: ImageConfig,
  spec: Pick<JobSpec, "container" | "environment">,
  environment: Variables,
): { readonly argv: readonly string[]; readonly environment: Variables } | null {
  const entrypoint = spec.container?.entrypoint === true ? image.entrypoint : [];
  const hasBashEnv = Boolean(environment["BASH_ENV"] ?? image.environment["BASH_ENV"]);
  if (entrypoint.length === 0 && !hasBashEnv) return null;
  // Plain words, because entry points pass them on in many ways: "$@", $*, eval. `bash -lc` takes them as one.
  // Without its path, BusyBox's shell may run cp in its own process, which has the old variables there.
  const save = ["/bin/cp", "/proc/self/environ", join(environment["GPUMESH_ATTEMPT_DIR"] ?? "", SAVED_FILE)];
  const words = /^-[a-z]*c$/.test(entrypoint.at(-1) ?? "") ? [save.map(quote).join(" ")] : save;
  const line = `exec ${[...entrypoint, ...words].map(quote).join(" ")}`;
  const script = [
    `cd ${quote(image.workingDirectory)} 2>/dev/null`,
    ...(hasBashEnv ? [`command -v bash >/dev/null && exec bash -c ${quote(line)}`] : []),
    line,
  ];
  // Values such as /more:$PATH apply to the result. gpumesh's network settings are not final yet.
  const named = new Set(["TMPDIR", "CUDA_VISIBLE_DEVICES", ...spec.environment.map(({ name }) => name)]);
  const given = Object.entries(environment).filter(
    ([name, value]) => (named.has(name) || name.startsWith("GPUMESH_")) && !value.includes("$"),
  );
  return { argv: ["/bin/sh", "-c", script.join("\n")], environment: Object.fromEntries(given) };
}

/** The variables that the command has saved; null if it has not. */
export async function readStartupEnvironment(
  attemptDir: string,
  owner: number | null,
): Promise<Variables | null> {
  const file = await openOutput(join(attemptDir, SAVED_FILE), owner);
  if (file === null) return null;
  try {
    return parseEnvironment(await file.read(0, SAVED_BYTES_MAX));
  } finally {
    await file.close();
  }
}

function parseEnvironment(saved: Buffer): Variables {
  const entries = saved
    .toString()
    .split("\0")
    .slice(0, -1)
    .flatMap((entry) => {
      const [, name, value = ""] = /^([A-Za-z_]\w*)=(.*)$/s.exec(entry) ?? [];
      return name === undefined || SHELL_STATE.has(name) ? [] : [[name, value] as const];
    });
  return Object.fromEntries(entries);
}
