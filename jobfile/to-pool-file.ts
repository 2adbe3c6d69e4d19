import { stringify } from "yaml";
import { defined, given } from "../model/defined.ts";
import type { NamedValue } from "../model/job/job.ts";
import type { Volume } from "../model/job/volume.ts";
import type { PoolCommand } from "../model/pool/job-settings.ts";
import { exactSpan, MIN_RUN_SECONDS_DEFAULT, writeLimits } from "../model/pool/pool-rules.ts";
import { listChanges, type SettingChange } from "../model/text/setting-changes.ts";
import { canonical } from "./canonical.ts";
import type { Entries } from "./merge-patch.ts";
import {
  CHECK_INTERVAL_DEFAULT,
  CHECK_TIMEOUT_DEFAULT,
  HOOK_TIMEOUT_DEFAULT,
  SETUP_TIMEOUT_DEFAULT,
  type PoolFileSettings,
  type Preemption,
} from "./pool-file.ts";

/**
 * The pool file from which `parsePoolFile` makes these settings, without default values. Settings hold only the names of
 * secrets, so the file has no value of one either.
 */
export function toPoolFile(settings: Partial<PoolFileSettings>): Entries {
  const { order, rules, setupTask, healthChecks = [], volumes, jobSettings = {} } = settings;
  const { env, mounts, prolog, epilog, ...asWritten } = jobSettings;
  return defined({
    order,
    preemption: namePreemption(settings),
    minRunTime: given(unless(MIN_RUN_SECONDS_DEFAULT, rules?.preemption?.minRunSeconds), exactSpan),
    defaults: unlessEmpty(canonical(rules?.defaults ?? {}).job),
    limits: unlessEmpty(given(rules?.limits, writeLimits)),
    setupTask: given(setupTask ?? undefined, (task) =>
      defined({
        ...writeCommand(task, SETUP_TIMEOUT_DEFAULT),
        environmentVariables: unlessEmpty(writeVariables(task.environment)),
        secrets: given(task.secrets, (all) =>
          Object.fromEntries(all.map(({ name, kept }) => [name, { secret: kept }])),
        ),
      }),
    ),
    healthChecks: unlessEmpty(
      healthChecks.map((check) =>
        defined({
          name: check.name,
          ...writeCommand(check, CHECK_TIMEOUT_DEFAULT),
          intervalSeconds: unless(CHECK_INTERVAL_DEFAULT, check.intervalSeconds),
        }),
      ),
    ),
    volumes: given(volumes, (all) => Object.fromEntries(all.map((one) => [one.path, writeVolume(one)]))),
    env: given(env, writeVariables),
    mounts: mounts?.map(({ source, target, readOnly }) =>
      [source, ...(target === source ? [] : [target]), ...(readOnly ? ["ro"] : [])].join(":"),
    ),
    prolog: given(prolog, (hook) => writeCommand(hook, HOOK_TIMEOUT_DEFAULT)),
    epilog: given(epilog, (hook) => writeCommand(hook, HOOK_TIMEOUT_DEFAULT)),
    ...asWritten,
  });
}

/** Undefined for a pool that has its mesh's default. */
export function namePreemption({ rules, preemption }: Partial<PoolFileSettings>): Preemption {
  return rules?.preemption === undefined ? preemption : "fair";
}

/** As YAML, with scripts of several lines as blocks. */
export function formatPoolFile(file: Entries): string {
  return stringify(file, { lineWidth: 0, aliasDuplicateObjects: false });
}

/** The settings that differ between two results of `toPoolFile`, by the paths that `--set` takes. */
export function comparePoolFiles(before: Entries, after: Entries): readonly SettingChange[] {
  return listChanges(withNamedChecks(before), withNamedChecks(after));
}

function withNamedChecks({ healthChecks = [], ...others }: Entries): Entries {
  const checks = (healthChecks as readonly Entries[]).map(({ name, ...check }) => [name, check]);
  return { ...others, healthChecks: Object.fromEntries(checks) };
}

function writeCommand({ commandLine, timeoutSeconds }: PoolCommand, byDefault: number): Entries {
  return defined({ commandLine, timeoutSeconds: unless(byDefault, timeoutSeconds) });
}

/** Only a list can name a variable twice. */
function writeVariables(variables: readonly NamedValue[]): object {
  const map = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  return Object.keys(map).length === variables.length ? map : variables;
}

export function writeVolume(volume: Volume): Entries {
  const { path: _, kind, source, user, password, ...asWritten } = volume;
  // The property `user` asks for a password. A user in the URL does not.
  const isInUrl = password === undefined && kind !== "rclone";
  const secret = password && "kept" in password && !volume.identity ? password.kept : undefined;
  return defined({
    ...(kind === "rclone" || kind === "command" ? { [kind]: source } : { url: writeUrl(kind, volume) }),
    user: isInUrl ? undefined : user,
    secret,
    ...asWritten,
  });
}

function writeUrl(kind: Exclude<Volume["kind"], "rclone" | "command">, volume: Volume): string {
  const { source, user = "", password } = volume;
  switch (kind) {
    case "folder":
      return source;
    case "s3":
      return `s3://${source}`;
    case "gcs":
      return `gs://${source}`;
    case "azureBlob":
      return `azblob://${user}/${source}`;
    case "smb":
      return `smb://${user !== "" && password === undefined ? `${user}@` : ""}${source}`;
    case "nfs":
    case "node":
      return `${kind === "node" && !source.includes(":/") ? "fileserver" : kind}://${source.replace(":/", "/")}`;
  }
}

function unless<Value>(byDefault: Value, value: Value | undefined): Value | undefined {
  return value === byDefault ? undefined : value;
}

function unlessEmpty<Value extends object>(value: Value | undefined): Value | undefined {
  return Object.keys(value ?? {}).length === 0 ? undefined : value;
}
