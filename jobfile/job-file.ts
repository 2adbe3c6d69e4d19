import { defined, given, type Defined } from "../model/defined.ts";
import type { NamedValue } from "../model/job/job.ts";
import type { JobDefaults } from "../model/pool/pool-rules.ts";
import { durationSeconds, isoDuration } from "../model/text/duration.ts";
import { formatInstant, parseInstant } from "../model/text/instant.ts";
import { fullDependency } from "./dependency.ts";
import type { Entries } from "./merge-patch.ts";
import type { CheckedProperties } from "./schema/job-file-schema.ts";
import { containerOf, secretsOf } from "./secrets.ts";
import { volumesOf } from "./volumes/volumes.ts";

/**
 * What a user has written, once it is checked: with short names, with a block in place of `command`, and without defaults.
 * It is plain JSON without values of secrets. Reading it as a job file gives the same job again.
 */
export type JobFile = Defined<Omit<CheckedProperties, "$schema" | "mountVolumes" | keyof OneForm>> & OneForm;

/** The properties that a file may write in several forms, or that are not the user's. */
interface OneForm {
  readonly env?: readonly NamedValue[];
  readonly secrets?: ReturnType<typeof secretsOf>;
  readonly volumes?: NonNullable<ReturnType<typeof volumesOf>>;
  readonly containerSettings?: ReturnType<typeof containerOf>;
  /** The changes of each alternative, as a merge patch. */
  readonly alternatives?: readonly Entries[];
  /** The own properties of each component. The job then has only those of the whole: see `listComponentFiles`. */
  readonly components?: Readonly<Record<string, Entries>>;
  /** Only the leader sets it, see `applyDefaults`. */
  readonly fromPool?: JobDefaults;
}

/** Where jobs belong that name no workspace. */
export const DEFAULT_WORKSPACE = "default";
export const DEFAULT_POOL = "default";

/** The schema and the rules of `job-rules.ts` must have checked the properties. */
export function jobFileOf(checked: CheckedProperties): JobFile {
  const { $schema: _, mountVolumes: __, alternatives: ___, ...others } = checked;
  return defined({
    ...others,
    env: given(checked.env, environmentOf),
    secrets: given(checked.secrets, secretsOf),
    volumes: volumesOf(checked),
    containerSettings: given(checked.containerSettings, containerOf),
    after: checked.after?.map(fullDependency),
    time: given(checked.time, (time) => given(durationSeconds(time) ?? undefined, isoDuration) ?? time),
    begin: given(checked.begin, toUniversalTime),
    deadline: given(checked.deadline, toUniversalTime),
    inputsFrom: checked.inputsFrom?.length === 0 ? undefined : checked.inputsFrom,
  });
}

export function environmentOf(written: CheckedProperties["env"] = []): readonly NamedValue[] {
  if (!Array.isArray(written)) return Object.entries(written).map(([name, value]) => ({ name, value }));
  return written.map(({ name, value, literal }) => ({ name, value, ...(literal === true && { literal }) }));
}

function toUniversalTime(instant: string): string {
  return formatInstant(parseInstant(instant) ?? 0);
}
