import type { Command } from "../../../../model/command.ts";
import { RULE_NAMES } from "../../../../model/job/preemption.ts";
import { PreemptionAudit, type OwedStart } from "../../../../state/testing/preemption-audit.ts";
import type { Mesh } from "../simulation.ts";

const LOOK_EVERY_MS = 500;
/** A healthy leader places a job within this time. */
const PLACE_MS_MAX = 2_000;
/** So long after a fault of a daemon or a link, the mesh may still be without a leader. */
const RECOVERY_MS = 10_000;
/** So long after a node or the leader has changed, a plan may still be committed that does not know of it. */
const STALE_PLAN_MS = 1_000;

/** Checks the promises of `preemption: fair`. A preemption may be in vain only after a fault. */
export class Preemptions {
  readonly #world: Mesh;
  readonly #audit: PreemptionAudit;
  /** In virtual ms. */
  readonly #dueSince = new Map<OwedStart, number>();
  #layout = "";
  #changedAtMs = 0;

  constructor(world: Mesh) {
    this.#world = world;
    this.#audit = new PreemptionAudit((invariant, detail) => world.verdict.fail(invariant, detail));
    this.#look();
  }

  accepted(command: Command): void {
    const { consensus, verdict } = this.#world;
    this.#excuseFaults();
    if (this.#audit.accepted(consensus.view, command)) verdict.mark("start after a preemption");
    if (command.kind !== "makeRoom") return;
    for (const { rule } of command.victims) if (rule) verdict.mark(`preempted for ${RULE_NAMES[rule]}`);
  }

  #look(): void {
    const { clock, consensus } = this.#world;
    this.#excuseFaults();
    const due = this.#audit.due(consensus.view);
    for (const owed of due) {
      const since = this.#dueSince.get(owed) ?? clock.now;
      this.#dueSince.set(owed, since);
      if (clock.now - since > PLACE_MS_MAX) this.#audit.missed(owed);
    }
    clock.after(LOOK_EVERY_MS, () => this.#look());
  }

  /** A node also changes when it is drained, or when its driver keeps the GPUs of an ended rank. */
  #excuseFaults(): void {
    const { clock, consensus, network, nodes } = this.#world;
    const versions = [...consensus.view.nodes.values()].map(({ placeable }) => placeable);
    const layout = [consensus.leader, ...versions].join(" ");
    if (layout !== this.#layout || consensus.leader === null) this.#changedAtMs = clock.now;
    this.#layout = layout;
    const links = nodes.flatMap((from) => nodes.map((to) => network.links.clearSince(from.name, to.name)));
    const faultEndedAtMs = Math.max(...links, ...nodes.map(({ wellSince }) => wellSince));
    const isRecovering = faultEndedAtMs > 0 && clock.now - faultEndedAtMs < RECOVERY_MS;
    if (isRecovering || clock.now - this.#changedAtMs < STALE_PLAN_MS) this.#audit.excuse();
  }
}
