import { isDeepStrictEqual } from "node:util";
import { nodeId, type PoolId } from "../../model/ids.ts";
import { listChoices } from "../../model/pool/choice.ts";
import type { NoteStrays } from "../../model/pool/cloud-command.ts";
import { machineName, machineNumber } from "../../model/pool/machine.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Survey } from "./machine-places.ts";

const STRAYS_MAX = 100;

/**
 * Notes the listed machines that have no record. One whose name tells no pool counts for all pools of its provider.
 *
 * @param confirming the deleted pools that waited for a list before this one was asked for
 */
export function straySteps(
  view: StateView,
  provider: string,
  survey: Pick<Survey, "machines" | "problemAt">,
  confirming: readonly PoolId[],
  at: number,
): readonly NoteStrays[] {
  const { mesh, cloud } = view;
  if (mesh === null) return [];
  const plans = [...cloud.plans.values()].filter((plan) => plan.provider === provider);
  const listed = new Set(survey.machines.map(({ name }) => name));
  const unrecorded = [...listed].filter((name) => !cloud.machines.has(nodeId(name))).toSorted();
  const poolOf = (name: string): PoolId | undefined =>
    plans.find(({ pool }) => machineName(mesh.id, pool, machineNumber(mesh.id, name) ?? 0) === name)?.pool;
  return plans.flatMap((plan): NoteStrays | [] => {
    const { pool, strays: known = [] } = plan;
    const strays = unrecorded.filter((name) => (poolOf(name) ?? pool) === pool).slice(0, STRAYS_MAX);
    const isEmpty = strays.length === 0 && cloud.machines.values().every((one) => one.pool !== pool);
    const isComplete = listChoices(plan).every(({ choice }) => !survey.problemAt(choice?.options ?? {}));
    const isFinal = confirming.includes(pool) && isEmpty && isComplete;
    return isFinal || !isDeepStrictEqual(strays, known)
      ? { kind: "noteStrays", at, pool, strays, isFinal }
      : [];
  });
}
