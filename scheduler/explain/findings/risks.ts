import { dropsSaves, lastDeclaredAt } from "../../../model/job/declared-saves.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { catalogue, holdersOf, type Artifact } from "../../../state/artifacts/catalogue.ts";
import { checkpointStatus } from "../checkpoint-status.ts";
import { count } from "../demand.ts";
import { nameLosses } from "../storage.ts";
import { durationText } from "../penalty.ts";
import type { Examined } from "./outcomes.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { listRecords } from "../../../state/components.ts";
import { activeAttempt } from "../../../model/job/job.ts";
import { publicName } from "../../../model/job/default-name.ts";

const UNSAVED_MS_MAX = 3_600_000;
const NAMED_MAX = 3;

/** The work of a running job that a restart may repeat. */
interface Unsaved {
  readonly job: JobRecord;
  readonly nodes: readonly string[];
  readonly ms: number;
  /** Undefined if it has a checkpoint. */
  readonly whyNone: string | undefined;
}

/** Findings on what could be lost: work without a checkpoint, the mesh's state, and the cost of losing machines now. */
export function riskFindings(
  mesh: Examined,
  voters: readonly string[],
  artifacts: readonly Artifact[] = [...catalogue(mesh.view, mesh.now).values()],
): readonly Finding[] {
  const { view, visibility, now } = mesh;
  const unsaved = [...view.activeJobs()].flatMap((job): Unsaved | [] => {
    if (isSidecar(job)) return [];
    const { state, spec } = job;
    const status = checkpointStatus(view, job, now);
    // The mesh does not see saves on a shared disk.
    if (state.kind !== "running" || status?.shared || !visibility.showsWorkspace(spec.workspace)) return [];
    const isDropped = dropsSaves(job);
    const ms = now - Math.max(state.startedAt, isDropped ? 0 : (lastDeclaredAt(job) ?? 0));
    return {
      job,
      nodes: listRecords(view, job).flatMap((one) => activeAttempt(one)?.parts.map(({ node }) => node) ?? []),
      ms,
      whyNone: state.savedAt && !isDropped ? undefined : status?.whyNone,
    };
  });
  return [
    ...checkpointFindings(unsaved),
    ...(visibility.showsAll
      ? [...backupFindings(mesh), ...lossFindings(mesh, unsaved, voters, artifacts)]
      : []),
  ];
}

function checkpointFindings(unsaved: readonly Unsaved[]): readonly Finding[] {
  const without = unsaved.filter(({ whyNone }) => whyNone !== undefined).toSorted((a, b) => b.ms - a.ms);
  return [...Map.groupBy(without, ({ job }) => job.spec.checkpoint !== undefined)].flatMap(
    ([wantsOne, [longest, ...others]]) => {
      if (longest === undefined) return [];
      const { job, ms, whyNone } = longest;
      return {
        grade: wantsOne && ms > UNSAVED_MS_MAX ? "warning" : "note",
        what: `job ${job.id} (${publicName(job.spec)}) has no checkpoint after ${durationText(ms)}: ${whyNone}${others.length > 0 ? `; the same applies to ${count(others.length, "more job")}` : ""}`,
        why: "the mesh has nothing to restore if the job restarts",
        cure: wantsOne
          ? `check where the program saves: gpumesh job files ${job.id}`
          : "if the program loads its own saves, submit it with --checkpoint DIRECTORY",
      };
    },
  );
}

function backupFindings({ view }: Examined): readonly Finding[] {
  const { backups } = view.mesh ?? {};
  const why = "the queue, users and secrets may be lost if all voters are lost";
  const cure = "gpumesh mesh backup --help";
  if (backups === undefined) return [{ grade: "note", what: "no backups are scheduled", why, cure }];
  return backups.failure
    ? [
        {
          grade: "warning",
          what: `the last backup to ${backups.folder} failed: ${backups.failure.message}`,
          why,
          cure: "make that folder writable on every voter",
        },
      ]
    : [];
}

function lossFindings(
  { view }: Examined,
  unsaved: readonly Unsaved[],
  voters: readonly string[],
  artifacts: readonly Artifact[],
): readonly Finding[] {
  const nodes = [...view.nodes.values()].filter(({ state }) => state.kind === "ready");
  const live = new Set<string>(nodes.map(({ id }) => id));
  const spot = nodes.flatMap(({ id, facts }): string | [] => (facts?.spot ? id : []));
  const stored = artifacts.map((artifact) => ({
    artifact,
    holders: holdersOf(view, artifact).filter((node) => live.has(node)),
  }));
  const byFirstHolder = Map.groupBy(stored, ({ holders }): string | undefined => holders[0]);
  const byNode = Map.groupBy(
    unsaved.flatMap((one) => one.nodes.map((node) => ({ node, one }))),
    ({ node }) => node,
  );
  const estimate = (subject: string, names: readonly string[]) => {
    const gone = new Set(names);
    const jobs = [...new Set(names.flatMap((name) => byNode.get(name) ?? []).map(({ one }) => one))];
    const lost = names
      .flatMap((name) => byFirstHolder.get(name) ?? [])
      .filter(({ holders }) => holders.every((node) => gone.has(node)));
    const stops = 2 * voters.filter((name) => live.has(name) && !gone.has(name)).length <= voters.length;
    const ms = jobs.reduce((sum, one) => sum + one.ms, 0);
    const costs = [
      stops && "stop the mesh",
      jobs.length > 0 && `cost up to ${durationText(ms)} of work in ${count(jobs.length, "job")}`,
      lost.length > 0 &&
        `destroy the only copy of ${nameLosses(lost.map(({ artifact }) => artifact))[0]}${lost.length > 1 ? ` and ${lost.length - 1} more` : ""}`,
    ].filter((cost) => cost !== false);
    return costs.length === 0
      ? []
      : [{ stops, ms, lost: lost.length, text: `losing ${subject} would ${costs.join(", and ")}` }];
  };
  const worst = [...live]
    .flatMap((name) => estimate(name, [name]))
    .toSorted((a, b) => Number(b.stops) - Number(a.stops) || b.ms - a.ms || b.lost - a.lost);
  const texts = [
    ...worst.slice(0, NAMED_MAX),
    ...(spot.length > 0 ? estimate("all spot nodes", spot) : []),
  ].map(({ text }) => text);
  return texts.length === 0
    ? []
    : [
        {
          grade: "note",
          what: texts.join("; "),
          why: "these machines are the biggest risk right now",
          cure: worst[0]?.stops
            ? "keep three voters running, and schedule backups"
            : "save often and mark each save, and fetch results or keep them with outputs.keep",
        },
      ];
}
