import type { NodeId } from "../../model/ids.ts";
import { isShortage } from "../../model/pool/choice.ts";
import type { ForgetMachine, GiveUpMachine, NoteMachine } from "../../model/pool/cloud-command.ts";
import { machineNumber, type Machine } from "../../model/pool/machine.ts";
import type { Problem } from "../../model/pool/pool-plan.ts";
import { decideDeletion } from "../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../state/artifacts/lookup.ts";
import type { StateView } from "../../state/state-view.ts";
import type { ListedMachine } from "../cloud/providers/provider.ts";
import { failsByVanishing } from "../../state/cloud/probation.ts";

export type MachineStep =
  | { readonly kind: "create"; readonly machine: Machine }
  | { readonly kind: "delete"; readonly name: string }
  | { readonly kind: "propose"; readonly command: NoteMachine | GiveUpMachine | ForgetMachine };

export interface Look {
  readonly view: StateView;
  /** The provider's name. */
  readonly provider: string;
  readonly listed: readonly ListedMachine[];
  /** Why the list does not cover the machine's place. By default it covers all. */
  readonly whyUnlisted?: (machine: Machine) => Problem | undefined;
  /** When the list was asked for (Unix ms). */
  readonly listedAt: number;
  readonly settleMs: number;
  /** The machines for which a call to the provider is under way. */
  readonly changing: ReadonlySet<string>;
  /** How many lists in a row have missed a machine; 0 if the last one had it. This function keeps it up to date. */
  readonly missed: Map<string, number>;
}

/** A machine is gone if so many lists in a row do not have it. */
const MISSES_MAX = 2;
export const TOKEN_VALID_MS = 3_600_000;

/**
 * Compares the provider's list with the state.
 *
 * It is safe on a leader that has lost the lead and does not know it. A machine is created only after its name is in the
 * log, and deleted only after the log has given the name up, which is never taken back. Names are never used again. So an
 * old state leads at most to a machine too many, which the next list shows to the next leader.
 */
export function machineSteps(look: Look): readonly MachineStep[] {
  const { view, provider, listed, missed, changing } = look;
  const { machines, plans } = view.cloud;
  const found = new Map(listed.map((machine) => [machine.name, machine]));
  const own = [...machines.values()].filter(({ pool }) => plans.get(pool)?.provider === provider);
  // The list can show that a machine is down long before the state does.
  const down = new Set(own.map(({ name }) => name).filter((name) => found.get(name)?.state !== "running"));
  const steps: MachineStep[] = [];
  for (const machine of own) {
    if (plans.get(machine.pool)?.paused === true) continue;
    const there = found.get(machine.name);
    if (there !== undefined) missed.set(machine.name, 0);
    // A list can show a failure a minute before `create` reports its reason.
    if (machine.state.kind === "asked" && changing.has(machine.name)) continue;
    steps.push(
      ...(there === undefined ? withoutMachine(look, machine) : withMachine(look, machine, there, down)),
    );
  }
  const { id = "", newestMachine = 0 } = view.mesh ?? {};
  // A machine without a record may belong to any pool.
  const isPaused = plans.values().some(({ paused }) => paused);
  for (const { name, state } of isPaused ? [] : listed) {
    const number = machineNumber(id, name);
    // A higher number was given by a newer leader, and any other name by somebody else.
    const isGivenUp = number !== null && number <= newestMachine && !machines.has(name as Machine["name"]);
    // A restore can leave a member without a record. `node remove` moves its last copies first.
    const node = view.nodes.get(name as Machine["name"]);
    const isMember = node !== undefined && (node.leaving === undefined || node.state.kind === "ready");
    if (isGivenUp && !isMember && state !== "deleting") steps.push({ kind: "delete", name });
  }
  for (const name of missed.keys()) if (!machines.has(name as Machine["name"])) missed.delete(name);
  return steps;
}

function withMachine(
  { view, listedAt: at }: Look,
  machine: Machine,
  there: ListedMachine,
  down: ReadonlySet<NodeId>,
): readonly MachineStep[] {
  const { name, state } = machine;
  const propose = (command: NoteMachine | GiveUpMachine): readonly MachineStep[] => [
    { kind: "propose", command },
  ];
  if (state.kind === "unwanted") {
    const node = view.nodes.get(name);
    // Its jobs get their grace period, and its node leaves the mesh first.
    const isLeft = node?.state.kind !== "ready" || node.state.silence !== null;
    return isLeft && there.state !== "deleting" ? [{ kind: "delete", name }] : [];
  }
  if (state.kind === "asked") return propose({ kind: "noteMachine", at, machine: name, is: "made" });
  if (there.state === "starting" || there.state === "running") return [];
  // Its disk is intact, and it may be started again. The autoscaler gives it up once it has no last copy.
  if (
    there.state === "stopped" &&
    decideDeletion(new CatalogueLookup(view, at), name, { kind: "eviction", goesWith: down }).kind === "keep"
  )
    return [];
  const { problem } = there;
  // A shortage passes by itself, so it must not count towards stopping the pool.
  return propose({
    kind: "giveUpMachine",
    at,
    machine: name,
    reason: `its provider has stopped it${problem === undefined ? "" : `: ${problem.message}`}`,
    ...(problem && isShortage(problem) ? { problem } : failsByVanishing(machine) && { failed: true }),
    atOnce: true,
    evicted: there.state,
  });
}

function withoutMachine(
  { view, listedAt, settleMs, missed, whyUnlisted }: Look,
  machine: Machine,
): readonly MachineStep[] {
  const { name, state } = machine;
  const forget: MachineStep = {
    kind: "propose",
    command: { kind: "forgetMachine", at: listedAt, machine: name },
  };
  const problem = whyUnlisted?.(machine);
  if (problem !== undefined) {
    // Its absence proves nothing. An order is withdrawn, so that another choice is tried.
    const reason = "the provider does not answer for its place";
    const command = { kind: "giveUpMachine", at: listedAt, machine: name, reason, problem } as const;
    if (state.kind !== "asked") return [];
    return [{ kind: "propose", command }, ...(mayBeSent(view, machine, listedAt) ? [] : [forget])];
  }
  if (state.kind === "asked") return [{ kind: "create", machine }];
  const before = missed.get(name);
  // One that a list had and that is given up has been deleted. Any other may be too new for the lists.
  const isDeleted = state.kind === "unwanted" && before !== undefined;
  // `since` may come from a clock that was far ahead. The machine would take up its place in the pool until then.
  if (!isDeleted && Math.abs(listedAt - state.since) < settleMs) return [];
  const misses = (before ?? 0) + 1;
  missed.set(name, misses);
  if (misses < MISSES_MAX) return [];
  return [forget];
}

/** An order is sent only after its join token is in the log. That token may have been used since, or have expired. */
function mayBeSent({ tokens, nodes }: StateView, { name, state }: Machine, now: number): boolean {
  const hasToken = tokens.values().some(({ node }) => node === name);
  return hasToken || nodes.has(name) || Math.abs(now - state.since) >= TOKEN_VALID_MS;
}
