import { errorMessage } from "../../runtime/errors.ts";
import type { Row } from "./columns.ts";
import { findFaults, type Fault } from "./oracle.ts";
import type { Site } from "./site.ts";
import { STARTS, type Start } from "./starts.ts";
import type { Training } from "./training.ts";

/** Two cores run so many plain jobs at a time. */
const COST_MAX = 32;

export interface Outcome {
  readonly faults: readonly Fault[];
  /** What the mesh and the program have said; empty without faults. */
  readonly evidence: string;
}

/** Rows run side by side if the same happens to the mesh in all of them. */
export function splitIntoBatches(rows: readonly Row[]): readonly (readonly Row[])[] {
  return [...Map.groupBy(rows, describeBatch).values()].flatMap((alike) => {
    const count = Math.ceil(alike.reduce((sum, row) => sum + estimateCost(row), 0) / COST_MAX);
    return [...Map.groupBy(alike, (_, index) => index % count).values()];
  });
}

export function describeBatch({ cause, daemons }: Row): string {
  const event = cause === "priority" || cause === "drain" ? cause : "each job's own cause";
  return daemons === "restart" ? `${event}, while the daemons restart` : event;
}

/** Brings all trainings to their moments, stops them together, and checks how each goes on. */
export async function runBatch(
  site: Site,
  trainings: readonly Training[],
): Promise<ReadonlyMap<Row, Outcome>> {
  const { mesh } = site;
  const outcomes = new Map<Row, Outcome>();
  const conclude = async (training: Training, faults: readonly Fault[]) => {
    outcomes.set(training.row, { faults, evidence: faults.length > 0 ? await training.abandon() : "" });
  };
  const forAll = async (step: (training: Training) => Promise<unknown> | false) => {
    const take = async (training: Training) => {
      try {
        await step(training);
      } catch (error) {
        await conclude(training, [{ kind: "stuck", detail: errorMessage(error) }]);
      }
    };
    await Promise.all(trainings.filter(({ row }) => !outcomes.has(row)).map(take));
  };
  const has = (cause: Row["cause"]) => trainings.some(({ row }) => row.cause === cause);
  const restarts = trainings.some(({ row }) => row.daemons === "restart");
  // A crash has no middle, so it comes while the daemons are down.
  const comesLater = ({ row }: Training) => restarts && row.cause === "crash";
  const nodes = mesh.daemons.map(({ name }) => name);

  await forAll((training) => training.prepare());
  await forAll((training) => training.reachMoment());
  if (has("priority"))
    await mesh.submit({ nodes: nodes.length, schedulingPriority: "high", command: "true" });
  else if (has("drain")) await mesh.client.drain(nodes, { deadlineAfterMs: 1 });
  else await forAll((training) => !comesLater(training) && training.cause());
  if (restarts) {
    await forAll((training) => !comesLater(training) && training.untilStopping());
    await Promise.all(mesh.daemons.map((daemon) => daemon.kill()));
    await forAll((training) => comesLater(training) && training.cause());
    await Promise.all(mesh.daemons.map((daemon) => daemon.start()));
  }
  await forAll((training) => training.untilStopped());
  if (has("drain")) await mesh.client.resume(nodes);
  await forAll(async (training) => conclude(training, findFaults(await training.finish())));
  return outcomes;
}

function estimateCost(row: Row): number {
  const { cost = 1 }: Start = STARTS[row.start];
  return row.nodes === "two" ? 2 * cost : cost;
}
