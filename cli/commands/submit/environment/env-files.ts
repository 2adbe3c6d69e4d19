import { realpathSync, statSync } from "node:fs";
import type { Entries } from "../../../../jobfile/merge-patch.ts";
import { environmentName } from "../../../../jobfile/schema/resource-schema.ts";
import { listRemovedVariables } from "../../../../jobfile/settings.ts";
import { callerPath, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { listVariableNames } from "../over-file.ts";
import { readFileText } from "../read-job-file.ts";
import { withSettings } from "../settings.ts";
import { parseEnvFile } from "./parse-env-file.ts";

export interface EnvFileFlags {
  readonly envFile?: readonly string[];
  readonly env?: readonly string[];
  readonly secret?: readonly string[];
  readonly set?: readonly string[];
}

/** Turns each variable of `--env-file` into a `--secret`, whose value the returned `Cli` has. `--env`, `--secret` and `--set` win. */
export async function readEnvFiles<Flags extends EnvFileFlags>(
  cli: Cli,
  flags: Flags,
): Promise<readonly [Cli, Flags]> {
  const { envFile = [], env = [], secret = [], set = [] } = flags;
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
  const ofSettings = listVariableNames(withSettings<Entries>({}, flags)["environmentVariables"]);
  for (const word of [...env, ...secret, ...ofSettings, ...listRemovedVariables(set)])
    values.delete(word.replace(/=.*/s, ""));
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
