import type { SetPool } from "../model/command.ts";
import { QUEUE_ORDERS } from "../model/queueing/need.ts";
import type { Fault } from "../model/fault.ts";
import { asMeant } from "./text/as-meant.ts";
import { faultOfKind } from "./text/file-kind.ts";
import { environmentOf } from "./normalise.ts";
import { readDocument } from "./text/read-document.ts";
import { environmentList, environmentMap, mountVolumes, nativeSecrets } from "./schema/resource-schema.ts";
import { faultsOfIssues, refused } from "./schema/schema-faults.ts";
import { filledText, record, resourceName, wholeNumber } from "./schema/schema-parts.ts";
import { keptSecrets, secretsOf, secretValuesOf } from "./secrets.ts";
import { volumes } from "./volumes/volume-schema.ts";
import { faultsOfVolumes, toVolumes, volumePasswordsOf, volumesOf } from "./volumes/volumes.ts";
import { z } from "zod";

const SECONDS_MAX = 86_400;
const HEALTH_CHECKS_MAX = 10;
const SETUP_TIMEOUT_DEFAULT = 3_600;
const CHECK_INTERVAL_DEFAULT = 300;
const CHECK_TIMEOUT_DEFAULT = 30;

export const poolFile = record({
  order: z
    .enum(QUEUE_ORDERS, QUEUE_ORDERS.join(" or "))
    .describe(
      "The order of queued jobs that are otherwise equal: small jobs first (need), or as submitted (arrival). Default: the pool keeps its order. See docs/operating/scheduling.md.",
    )
    .optional(),
  setupTask: record({
    commandLine: filledText("a command line to run on each node at each boot").describe(
      "Runs in bash as the daemon's user. It must be safe to repeat.",
    ),
    environmentVariables: z
      .union([environmentList, environmentMap], "a list of {name, value} or a map of names to values")
      .optional(),
    secrets: nativeSecrets
      .describe("Variables whose values are secrets of the mesh. Values in the file are refused.")
      .optional(),
    timeoutSeconds: wholeNumber(1, SECONDS_MAX).describe(`Default: ${SETUP_TIMEOUT_DEFAULT}.`).optional(),
  })
    .describe(
      "A command that each node runs when it joins, at each boot, and when the task changes. The node takes no new jobs until it has succeeded.",
    )
    .optional(),
  healthChecks: z
    .array(
      record({
        name: resourceName("the check's name"),
        commandLine: filledText("a command line that ends with 0 on a healthy node").describe(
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
      "Storage that is mounted for every job of the pool. Each key is a folder below $GPUMESH_MOUNT_ROOT. Passwords must be secrets of the mesh. See docs/jobs/volumes.md.",
    )
    .optional(),
  mountVolumes: mountVolumes.optional(),
});

export type ParsedPool =
  | ({ readonly kind: "pool" } & Pick<SetPool, "setupTask" | "healthChecks" | "volumes" | "order">)
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/** Any text gives a pool's settings, or all its faults. A part that the file leaves out is empty. */
export function parsePoolFile(text: string): ParsedPool {
  const read = readDocument(text);
  if (read.kind === "faults") return refused(read.faults);
  const other = faultOfKind(read.value, "pool");
  if (other !== null) return refused([other]);
  const document = asMeant(read.value, poolFile);
  const checked = poolFile.safeParse(document);
  if (!checked.success) return refused(faultsOfIssues(checked.error.issues, document));
  const { order, setupTask, healthChecks = [] } = checked.data;
  const ofVolumes = faultsOfVolumes(checked.data);
  if (ofVolumes.length > 0) return refused(ofVolumes);
  const ofTask = [...secretValuesOf({ secrets: setupTask?.secrets }).keys()];
  const passwords = volumePasswordsOf(checked.data).map(([name]) => name);
  const shown = [...ofTask.map((name) => `setupTask.secrets.${name}`), ...passwords].map((path) => ({
    path,
    found: "a value (not shown)",
    allowed: "only the secret's name; keep its value in the mesh: gpumesh secret set NAME",
  }));
  if (shown.length > 0) return refused(shown);
  const mounted = volumesOf(checked.data);
  return {
    kind: "pool",
    ...(mounted && { volumes: toVolumes(mounted) }),
    ...(order === undefined ? {} : { order }),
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
