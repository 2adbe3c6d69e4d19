import { realpathSync, statSync } from "node:fs";
import { environmentName } from "../../../../scheduler/jobfile/schema/resource-schema.ts";
import { callerPath, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { readFileText } from "../read-job-file.ts";
import { parseEnvFile } from "./parse-env-file.ts";

export interface EnvFileFlags {
  readonly envFile?: readonly string[];
  readonly env?: readonly string[];
  readonly secret?: readonly string[];
}

/** Turns each variable of `--env-file` into a `--secret`, whose value the returned `Cli` has. `--env` and `--secret` win. */
export async function readEnvFiles<Flags extends EnvFileFlags>(
  cli: Cli,
  flags: Flags,
): Promise<readonly [Cli, Flags]> {
  const { envFile = [], env = [], secret = [] } = flags;
  const values = new Map<string, string>();
  for (const path of envFile) {
    const read = parseEnvFile(
      await readFileText(cli, path),
      (name) => values.get(name) ?? cli.environment[name],
    );
    if (read.kind === "fault")
      throw new CliError(`--env-file ${path}, line ${read.line}: ${read.reason}`, EXIT.usage);
    for (const [name, value] of read.values) {
      const fault = environmentName.safeParse(name).error?.issues[0]?.message;
      if (fault !== undefined)
        throw new CliError(`--env-file ${path}: remove ${name}, or give ${fault}`, EXIT.usage);
      values.set(name, value);
    }
  }
  for (const word of [...env, ...secret]) values.delete(word.replace(/=.*/s, ""));
  // A secret is never empty.
  const { empty = [], hidden = [] } = Object.groupBy(values, ([, value]) =>
    value === "" ? "empty" : "hidden",
  );
  const files = envFile.filter((path) => path !== "-").map((path) => callerPath(cli, path));
  const paths = files.filter((path) => statSync(path).isFile()).map((path) => realpathSync.native(path));
  return [
    { ...cli, envFiles: { paths, values: new Map(hidden) } },
    {
      ...flags,
      fromEnvFiles: [...values.keys()],
      ...(empty.length > 0 && { env: [...empty.map(([name]) => `${name}=`), ...env] }),
      ...(hidden.length > 0 && { secret: [...hidden.map(([name]) => name), ...secret] }),
    },
  ];
}
