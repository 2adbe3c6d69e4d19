import type { ApplyResult } from "../../model/command.ts";
import type { NoteTold, SetSubscription, Subscription } from "../../model/events/subscription.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";

/** They are all in one record. */
const SUBSCRIPTIONS_MAX = 100;

/** A changed subscription begins anew with the events from then on. */
export function setSubscription(state: State, command: SetSubscription, index: number): ApplyResult {
  return once(state, command.requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { name, wish, by: setBy, at: setAt } = command;
    const before = mesh.subscriptions ?? [];
    const others = before.filter((subscription) => subscription.name !== name);
    if (wish === null && others.length === before.length)
      return refused("not-found", `there is no notification named ${name}`);
    if (wish !== null && others.length >= SUBSCRIPTIONS_MAX)
      return refused(
        "impossible",
        `the limit of ${SUBSCRIPTIONS_MAX} notifications is reached: remove one first`,
      );
    put(state, wish === null ? others : [...others, { ...wish, name, setBy, setAt, told: `${index}.0` }]);
    return APPLIED;
  });
}

export function noteTold(state: State, { name, at, result }: NoteTold): ApplyResult {
  const all = state.mesh?.subscriptions ?? [];
  const known = all.find((subscription) => subscription.name === name);
  if (known === undefined) return refused("not-found", `there is no notification named ${name}`);
  const { trouble, ...rest } = known;
  const next =
    "told" in result
      ? { ...rest, ...result }
      : { ...rest, trouble: { at, times: (trouble?.times ?? 0) + 1, message: result.failure } };
  put(state, [...all.filter((subscription) => subscription !== known), next]);
  return APPLIED;
}

function put(state: State, subscriptions: readonly Subscription[]): void {
  const { mesh } = state;
  if (mesh === null) return;
  state.setMesh({ ...mesh, subscriptions: subscriptions.toSorted((a, b) => (a.name < b.name ? -1 : 1)) });
}
