import { z } from "zod";
import type { JobSpec, NamedValue } from "../job/job.ts";
import { name, text } from "../schema-words.ts";
import type { Inferred } from "../schemas.ts";

/** A command line for bash, which runs as the daemon's user. After its timeout it is killed, and has failed. */
export const poolCommand = z.object({ commandLine: text, timeoutSeconds: z.int().min(1) });
export type PoolCommand = Readonly<z.infer<typeof poolCommand>>;

const bindMount = z.object({ source: text, target: text, readOnly: z.boolean() });
export type BindMount = Readonly<z.infer<typeof bindMount>>;

/** The settings of a pool that apply to each of its jobs. */
export const jobSettings = z.object({
  env: z
    .array(z.object({ name, value: text }))
    .readonly()
    .exactOptional(),
  /** For containers only, like `devices`. */
  mounts: z.array(bindMount).exactOptional(),
  devices: z.array(text).exactOptional(),
  prolog: poolCommand.exactOptional(),
  epilog: poolCommand.exactOptional(),
  /** The default of jobs; absent for UUIDs. */
  gpuIds: z.literal("index").exactOptional(),
  /** Volumes and buckets of jobs may use the cloud identity of the pool's machines. */
  cloudIdentity: z.literal(true).exactOptional(),
  /** Absent if a job can open only its own GPUs. */
  constrainGpus: z.literal(false).exactOptional(),
});
export type JobSettings = Inferred<typeof jobSettings>;

/** The job with its pool's variables. Its own win, and `$NAME` in its value of NAME means the pool's. */
export function withPoolEnvironment(spec: JobSpec, { env }: JobSettings = {}): JobSpec {
  if (env === undefined) return spec;
  const values = new Map(env.map(({ name, value }) => [name, value]));
  const path = values.get("PATH");
  // The programs of an active environment stay first.
  if (path !== undefined && spec.pythonEnvironment !== undefined)
    values.set("PATH", `${spec.pythonEnvironment.prefix}/bin:${path}`);
  const ofPool = [...values].map(([name, value]) => ({ name, value }));
  return { ...spec, environment: layOver(ofPool, spec.environment) };
}

/** One list of both. The upper variables win, and `$NAME` in their value of NAME means the lower one's. */
export function layOver(lower: readonly NamedValue[], upper: readonly NamedValue[]): readonly NamedValue[] {
  const all = new Map(lower.map((one) => [one.name, one]));
  for (const one of upper)
    all.set(one.name, one.literal ? one : { name: one.name, value: overlay(one, all.get(one.name)?.value) });
  return [...all.values()];
}

function overlay({ name, value }: NamedValue, below: string | undefined): string {
  if (below === undefined) return value;
  return value.replaceAll(/\$\{\w+\}|\$\w+/g, (reference) =>
    reference === `$${name}` || reference === `\${${name}}` ? below : reference,
  );
}
