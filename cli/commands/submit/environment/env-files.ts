import { realpathSync, statSync } from "node:fs";
import { LIST_ENTRIES_MAX } from "../../../../jobfile/limits.ts";
import { canonical } from "../../../../jobfile/canonical.ts";
import type { Source } from "../../../../jobfile/references/resolver.ts";
import { environmentName } from "../../../../jobfile/schema/resource-schema.ts";
import { listRemovedVariables } from "../../../../jobfile/settings.ts";
import { callerPath, withEnvFiles, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { readCallerValue } from "../common-options.ts";
import { listVariableNames } from "../job-variables.ts";
import { readFileText } from "../read-job-file.ts";
import { withSettings } from "../settings.ts";
import { parseEnvFile } from "./parse-env-file.ts";

export interface EnvFileFlags {
  readonly envFile?: readonly string[];
  readonly env?: readonly string[];
  readonly secret?: readonly string[];
  readonly set?: readonly string[];
}

/**
 * Turns each variable of `--env-file`, and each `--env NAME` without a value, into a `--secret` whose value the returned
 * `Cli` has. `--env`, `--secret` and `--set` win over the files.
 */
export async function readEnvFiles<Flags extends EnvFileFlags>(
  cli: Cli,
  flags: Flags,
): Promise<readonly [Cli, Flags]> {
  const { envFile = [], secret = [], set = [] } = flags;
  const { env = [], bare = [] } = Object.groupBy(flags.env ?? [], (word) =>
    word.includes("=") ? "env" : "bare",
  );
  if (envFile.length + bare.length === 0) return [cli, flags];
  const values = new Map(await readFiles(cli, envFile));
  for (const name of bare) values.delete(name);
  const fromEnvFiles = [...values.keys()];
  for (const name of bare)
    values.set(name, { kind: "secret", name, path: `--env ${name}`, template: [readCallerValue(cli, name)] });
  const ofSettings = listVariableNames(canonical(withSettings({}, flags)).job["env"]);
  for (const word of [...env, ...secret, ...ofSettings, ...listRemovedVariables(set)])
    values.delete(word.replace(/=.*/s, ""));
  // A secret is never empty.
  const { empty = [], hidden = [] } = Object.groupBy(values, ([, { template }]) =>
    template?.every((piece) => piece === "") ? "empty" : "hidden",
  );
  if (hidden.length + secret.length > LIST_ENTRIES_MAX)
    throw new CliError(
      `--env-file: too many variables (${hidden.length + secret.length}): each becomes a secret, and a job has at most ${LIST_ENTRIES_MAX}; remove those that the job does not need, or let its command read the file`,
      EXIT.usage,
    );
  const files = envFile.filter((path) => path !== "-").map((path) => callerPath(cli, path));
  const paths = files.filter((path) => statSync(path).isFile()).map((path) => realpathSync.native(path));
  return [
    withEnvFiles(cli, { paths, values: new Map(hidden) }),
    {
      ...flags,
      fromEnvFiles: fromEnvFiles.filter((name) => values.has(name)),
      env: [...empty.map(([name]) => `${name}=`), ...env],
      ...(hidden.length > 0 && { secret: [...hidden.map(([name]) => name), ...secret] }),
    },
  ];
}

async function readFiles(cli: Cli, paths: readonly string[]): Promise<ReadonlyMap<string, Source>> {
  let earlier: ReadonlyMap<string, Source> = new Map();
  for (const file of paths) {
    const path = `--env-file ${file}`;
    const read = parseEnvFile(await readFileText(cli, file), { path, earlier, shell: cli.environment });
    if (read.kind === "fault") throw new CliError(`${path}, line ${read.line}: ${read.reason}`, EXIT.usage);
    for (const name of read.values.keys()) {
      const fault = environmentName.safeParse(name).error?.issues[0]?.message;
      if (fault !== undefined) throw new CliError(`${path}: remove ${name}, or give ${fault}`, EXIT.usage);
    }
    earlier = read.values;
  }
  return earlier;
}
