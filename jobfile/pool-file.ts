import type { SetPool } from "../model/command.ts";
import { priorityPoints } from "../model/job/job.ts";
import { MIN_RUN_SECONDS_DEFAULT, type PoolRules } from "../model/pool/pool-rules.ts";
import { QUEUE_ORDERS } from "../model/queueing/need.ts";
import type { Fault } from "../model/fault.ts";
import { durationSeconds } from "../model/text/duration.ts";
import { canonical, withLongNames } from "./canonical.ts";
import { jobDefaults, poolLimits } from "./schema/pool-rules-schema.ts";
import { asMeant } from "./text/as-meant.ts";
import { faultOfKind } from "./text/file-kind.ts";
import { environmentOf } from "./job-file.ts";
import { readDocument } from "./text/read-document.ts";
import { environmentList, environmentMap, literalSecrets, mountVolumes } from "./schema/resource-schema.ts";
import { faultsOfIssues, refused } from "./schema/schema-faults.ts";
import { duration, filledText, list, record, resourceName, wholeNumber } from "./schema/schema-parts.ts";
import { keptSecrets, secretsOf, secretValuesOf } from "./secrets.ts";
import { volumes } from "./volumes/volume-schema.ts";
import { faultsOfVolumes, toVolumes, volumePasswordsOf, volumesOf } from "./volumes/volumes.ts";
import { warnOfVolumes } from "./volumes/volume-warnings.ts";
import { warnOfScript } from "./script-warning.ts";
import { z } from "zod";
import { defined, given } from "../model/defined.ts";
import type { BindMount, JobSettings, PoolCommand } from "../model/pool/job-settings.ts";
import { expander } from "../model/text/expand.ts";

const SECONDS_MAX = 86_400;
const HEALTH_CHECKS_MAX = 10;
export const SETUP_TIMEOUT_DEFAULT = 3_600;
export const CHECK_INTERVAL_DEFAULT = 300;
export const CHECK_TIMEOUT_DEFAULT = 30;
export const HOOK_TIMEOUT_DEFAULT = 300;
/** Each running attempt has a copy of the settings for jobs. */
const JOB_SETTINGS_LENGTH_MAX = 32_000;

const MOUNT = "SOURCE[:TARGET][:ro] with absolute paths, such as /opt/amazon:ro";
const MOUNT_PATTERN = /^(\/[^:\0]+)(?::(\/[^:\0]+))?(?::(ro|rw))?$/;
const DEVICE = "a path in /dev, such as /dev/fuse";

const hookLine = filledText("a command line");
const hook = z.union(
  [
    hookLine,
    record({
      commandLine: hookLine.describe("Runs in bash as the daemon's user."),
      timeoutSeconds: wholeNumber(1, SECONDS_MAX).describe(`Default: ${HOOK_TIMEOUT_DEFAULT}.`).optional(),
    }),
  ],
  "a command line, or {commandLine, timeoutSeconds}",
);

export const poolFile = record({
  order: z
    .enum(QUEUE_ORDERS, QUEUE_ORDERS.join(" or "))
    .describe(
      "Whether the size of a job counts in the order of the queue. With `need`, jobs that need fewer GPU-hours go earlier. With `arrival`, size does not count. If the file leaves out `order`, the pool keeps its current setting. See docs/operating/scheduling.md.",
    )
    .optional(),
  preemption: z
    .enum(["priority", "fair"], "priority or fair")
    .describe(
      "With `preemption: fair`, a job may also preempt resumable jobs of equal priority. It may do so to get its user's fair share, to take back GPUs that were reserved for it, to run a short job, or to move smaller jobs to other nodes. With `priority`, only a higher priority preempts. A new pool has `fair`. If the file leaves out `preemption`, the pool keeps its current setting. See docs/jobs/preemption.md.",
    )
    .optional(),
  minRunTime: duration
    .describe(
      "How long an attempt runs before a job of equal priority may preempt it. Applies only with `preemption: fair`. Default: 30m.",
    )
    .optional(),
  defaults: jobDefaults.optional(),
  limits: poolLimits.optional(),
  setupTask: record({
    commandLine: filledText("a command line to run on each node at each boot").describe(
      "Runs in bash as the daemon's user. It must be safe to repeat.",
    ),
    environmentVariables: z
      .union([environmentList, environmentMap], "a list of {name, value} or a map of names to values")
      .optional(),
    secrets: literalSecrets
      .describe(
        "Environment variables that get their values from secrets stored in the mesh. You cannot write the values in the pool file.",
      )
      .optional(),
    timeoutSeconds: wholeNumber(1, SECONDS_MAX).describe(`Default: ${SETUP_TIMEOUT_DEFAULT}.`).optional(),
  })
    .describe(
      "A command that each node runs when it joins, at each boot, and when the task changes. The node takes no new jobs until the command has succeeded.",
    )
    .optional(),
  healthChecks: z
    .array(
      record({
        name: resourceName("the check's name"),
        commandLine: filledText("a command line that exits with 0 on a healthy node").describe(
          "Exits with 0 on a healthy node.",
        ),
        intervalSeconds: wholeNumber(1, SECONDS_MAX)
          .describe(`Default: ${CHECK_INTERVAL_DEFAULT}.`)
          .optional(),
        timeoutSeconds: wholeNumber(1, SECONDS_MAX)
          .describe(`A check that takes longer has failed. Default: ${CHECK_TIMEOUT_DEFAULT}.`)
          .optional(),
      }),
      `a list of at most ${HEALTH_CHECKS_MAX} checks`,
    )
    .max(HEALTH_CHECKS_MAX, `at most ${HEALTH_CHECKS_MAX} checks`)
    .refine(
      (checks) => new Set(checks.map(({ name }) => name)).size === checks.length,
      "checks with different names",
    )
    .describe(
      `Up to ${HEALTH_CHECKS_MAX} checks with different names. A node takes no new jobs while one of them fails.`,
    )
    .optional(),
  volumes: volumes
    .describe(
      "Storage that is mounted for every job of the pool. Each key is a folder below $GPUMESH_MOUNT_ROOT. Passwords must be stored in the mesh as secrets. See docs/jobs/volumes.md.",
    )
    .optional(),
  mountVolumes: mountVolumes.optional(),
  env: z
    .union([environmentList, environmentMap], "a list of {name, value} or a map of names to values")
    .describe("Variables for every job of the pool. A job's own variables override them.")
    .optional(),
  mounts: list(z.string(MOUNT).regex(MOUNT_PATTERN, MOUNT))
    .describe(
      "Files and folders of the node that are mounted into every job's container. Write each as SOURCE[:TARGET][:ro].",
    )
    .optional(),
  devices: list(z.string(DEVICE).regex(/^\/dev\/[^:\0]+$/, DEVICE))
    .describe(
      "Device files of the node that every job's container gets. You can also name a folder of device files.",
    )
    .optional(),
  prolog: hook
    .describe(
      "A command that runs on each of a job's nodes before the job starts. If the command fails, the node becomes unhealthy and the job is requeued.",
    )
    .optional(),
  epilog: hook
    .describe(
      "A command that runs on each of a job's nodes after the job has ended. If the command fails, the node becomes unhealthy.",
    )
    .optional(),
  gpuIds: z
    .enum(["uuid", "index"], "uuid or index")
    .describe(
      "Whether CUDA_VISIBLE_DEVICES lists GPUs by UUID or by index, for jobs that do not set gpuIds themselves. Default: uuid.",
    )
    .optional(),
  cloudIdentity: z
    .boolean("true or false")
    .describe(
      "Volumes and buckets with `identity: true` may use the cloud identity of the pool's machines. Only an owner of the mesh can turn this setting on. Default: false.",
    )
    .optional(),
  constrainGpus: z
    .boolean("true or false")
    .describe(
      "Prevents a job that runs without a container from opening GPUs that it was not given. Default: true.",
    )
    .optional(),
});

export type PoolFileSettings = Pick<
  SetPool,
  "setupTask" | "healthChecks" | "volumes" | "order" | "preemption" | "jobSettings" | "rules"
>;

export type ParsedPool =
  | ({ readonly kind: "pool"; readonly warning?: string } & PoolFileSettings)
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

export type Preemption = z.infer<typeof poolFile>["preemption"];

/**
 * Any text gives a pool's settings, or all its faults. A part that the file leaves out is empty.
 * @param kept applies if the file has no `preemption`; absent for a pool that is fair by default
 */
export function parsePoolFile(text: string, kept?: Preemption): ParsedPool {
  const read = readDocument(text);
  if (read.kind === "faults") return refused(read.faults);
  const other = faultOfKind(read.value, "pool");
  if (other !== null) return refused([other]);
  const document = asMeant(read.value, poolFile);
  const checked = poolFile.safeParse(document);
  if (!checked.success)
    return refused(faultsOfIssues(checked.error.issues, document, { kind: "pool", schema: poolFile }));
  const { order, setupTask, healthChecks = [] } = checked.data;
  const ofVolumes = faultsOfVolumes(checked.data);
  if (ofVolumes.length > 0) return refused(ofVolumes);
  const ofTask = [...secretValuesOf({ secrets: setupTask?.secrets }).keys()];
  const passwords = volumePasswordsOf(checked.data).map(([name]) => name);
  const shown = [...ofTask.map((name) => `setupTask.secrets.${name}`), ...passwords].map((path) => ({
    path,
    found: "a value (not shown)",
    allowed: "only the secret's name; store its value with: gpumesh secret set NAME",
  }));
  if (shown.length > 0) return refused(shown);
  const jobSettings = toJobSettings(checked.data);
  const file = { ...checked.data, preemption: checked.data.preemption ?? kept };
  const rules = toRules(file);
  const fault = checkJobSettings(jobSettings) ?? (rules && checkRules(rules));
  if (fault !== null) return refused([fault]);
  const mounted = volumesOf(checked.data);
  const warning = [...warnOfPool(file, jobSettings), ...warnOfVolumes(mounted)].join("; ");
  return {
    kind: "pool",
    ...(warning && { warning }),
    ...(Object.keys(jobSettings).length > 0 && { jobSettings }),
    ...(rules && { rules }),
    ...(mounted && { volumes: toVolumes(mounted) }),
    ...(order === undefined ? {} : { order }),
    ...(file.preemption === "priority" && { preemption: file.preemption }),
    setupTask:
      setupTask === undefined
        ? null
        : {
            commandLine: setupTask.commandLine,
            environment: environmentOf(setupTask.environmentVariables),
            ...(setupTask.secrets === undefined
              ? {}
              : { secrets: keptSecrets(secretsOf(setupTask.secrets)) }),
            timeoutSeconds: setupTask.timeoutSeconds ?? SETUP_TIMEOUT_DEFAULT,
          },
    healthChecks: healthChecks.map(({ name, commandLine, intervalSeconds, timeoutSeconds }) => ({
      name,
      commandLine,
      intervalSeconds: intervalSeconds ?? CHECK_INTERVAL_DEFAULT,
      timeoutSeconds: timeoutSeconds ?? CHECK_TIMEOUT_DEFAULT,
    })),
  };
}

function* warnOfPool(file: z.infer<typeof poolFile>, { prolog, epilog }: JobSettings): Iterable<string> {
  const { minRunTime, preemption, setupTask, healthChecks = [] } = file;
  const { onHang = "report", hangAfter } = file.defaults ?? {};
  if (minRunTime !== undefined && preemption === "priority")
    yield "minRunTime has no effect without fair preemption: set preemption: fair";
  if (onHang !== "report" && hangAfter === "never")
    yield "defaults.onHang has no effect with hangAfter: never: remove one of the two";
  for (const [name, command] of Object.entries({ setupTask, prolog, epilog }))
    yield* warnOfScript(name, command?.commandLine);
  for (const { name, commandLine } of healthChecks) yield* warnOfScript(`health check ${name}`, commandLine);
}

function toJobSettings(file: z.infer<typeof poolFile>): JobSettings {
  return defined({
    env: given(file.env, environmentOf),
    mounts: file.mounts?.map(toBindMount),
    devices: file.devices,
    cloudIdentity: file.cloudIdentity || undefined,
    prolog: given(file.prolog, toPoolCommand),
    epilog: given(file.epilog, toPoolCommand),
    gpuIds: file.gpuIds === "index" ? file.gpuIds : undefined,
    constrainGpus: file.constrainGpus === false ? (false as const) : undefined,
  });
}

function toRules({ defaults, limits, preemption, minRunTime }: z.infer<typeof poolFile>): PoolRules | null {
  const namesFair = preemption === undefined ? minRunTime !== undefined : preemption === "fair";
  if ((defaults ?? limits) === undefined && !namesFair) return null;
  const minRunSeconds = given(minRunTime, durationSeconds) ?? MIN_RUN_SECONDS_DEFAULT;
  const [timeSeconds, idleSeconds] = [limits?.time, limits?.idle].map(
    (text) => given(text, durationSeconds) ?? undefined,
  );
  return {
    defaults: toKeptNames(defaults),
    limits: defined({ timeSeconds, priority: limits?.priority, idleSeconds }),
    ...(namesFair && { preemption: { minRunSeconds } }),
  };
}

/** Pools store these three by their long names, which `defaultsJson` shows. The schema gives the order in which they apply. */
function toKeptNames(defaults: z.infer<typeof jobDefaults> = {}): PoolRules["defaults"] {
  return jobDefaults.parse(withLongNames(defaults, ["slots", "memory", "retries"]));
}

/** A job that sets nothing must be within the limits. */
function checkRules({ defaults, limits }: PoolRules): Fault | null {
  const [twice] = canonical(defaults).faults;
  if (twice !== undefined) return { ...twice, path: `defaults.${twice.path}` };
  const { time = "", priority = "normal" } = defaults as z.infer<typeof jobDefaults>;
  if ((durationSeconds(time) ?? 0) > (limits.timeSeconds ?? Infinity))
    return { path: "defaults.time", found: time, allowed: "at most limits.time" };
  return priorityPoints(priority) > priorityPoints(limits.priority ?? "high")
    ? {
        path: "defaults.priority",
        found: String(priority),
        allowed: `at most limits.priority, which is ${limits.priority}`,
      }
    : null;
}

function toBindMount(text: string): BindMount {
  const [, source = "", target = source, mode] = MOUNT_PATTERN.exec(text) ?? [];
  return { source, target, readOnly: mode === "ro" };
}

function toPoolCommand(written: z.infer<typeof hook>): PoolCommand {
  if (typeof written === "string") return toPoolCommand({ commandLine: written });
  return { commandLine: written.commandLine, timeoutSeconds: written.timeoutSeconds ?? HOOK_TIMEOUT_DEFAULT };
}

function checkJobSettings(settings: JobSettings): Fault | null {
  const { length } = JSON.stringify(settings);
  if (length > JOB_SETTINGS_LENGTH_MAX)
    return {
      path: "",
      found: `${length} characters in env, mounts, devices, prolog and epilog`,
      allowed: `at most ${JOB_SETTINGS_LENGTH_MAX}; install long scripts with setupTask`,
    };
  const { env = [] } = settings;
  const expand = expander(
    {},
    new Map(env.map(({ name, value }) => [name, { template: value, as: "value" }])),
  );
  const refusal = env.map(({ name }) => expand.value(name)).find((result) => result?.kind === "refused");
  return refusal ? { path: "env", found: refusal.reason, allowed: "variables that can be expanded" } : null;
}
