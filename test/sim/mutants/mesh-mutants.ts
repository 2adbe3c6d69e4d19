import type { Mutant } from "./mutant.ts";

const LEASES = "daemon/leader/leases.ts";
const AGENT = "daemon/agent/agent.ts";
const DEADLINES = "daemon/agent/link/part-deadlines.ts";

/** Bugs of scheduling, leases and agents, which whole daemons are needed for. */
export const MESH_MUTANTS: readonly Mutant[] = [
  {
    bug: "stalled-leader",
    what: "the loss of a node is decided by the timer of a leader that was stalled, on waking",
    edits: [
      {
        file: LEASES,
        find: "setInterval(() => setImmediate(() => this.#tick()), TICK_INTERVAL_MS)",
        put: "setInterval(() => this.#tick(), TICK_INTERVAL_MS)",
      },
      {
        file: LEASES,
        find: "Math.min(nowMs - this.#lastTickMs, TICK_INTERVAL_MS)",
        put: "nowMs - this.#lastTickMs",
      },
      {
        file: LEASES,
        find: "if (silence.leaselessSinceMs === null) silent.push(node.id);",
        put: "if (silence.ms >= SILENCE_MS + KILL_MS) void this.#expire(node);\n      else if (silence.leaselessSinceMs === null) silent.push(node.id);",
      },
    ],
  },
  {
    bug: "double-placement",
    what: "a GPU that an attempt holds counts as free",
    edits: [
      {
        file: "state/capacity.ts",
        find: "held.add(uuid)",
        put: "held.delete(uuid)",
      },
    ],
  },
  {
    bug: "stale-report",
    what: "a report of an earlier attempt is taken for one of the present attempt",
    edits: [
      {
        file: "daemon/leader/sessions.ts",
        find:
          "      attempt.number === status.attempt &&\n" +
          "      attempt.fence.index === fence.index &&\n" +
          "      attempt.fence.epoch === fence.epoch &&\n",
        put: "",
      },
      {
        file: "state/apply/reports.ts",
        find: "  if (command.attempt !== attempt.number || command.fence.epoch !== epoch || command.fence.index !== index) {",
        put: "  if (index < 0 || epoch < 0) {",
      },
    ],
  },
  {
    bug: "late-hold",
    what: "a hold counts from its receipt, not from the send of the ping",
    edits: [
      {
        file: "daemon/mesh/witness/holds.ts",
        find: "      this.heldSinceMs = answered.sentMs;",
        put: "      this.heldSinceMs = answered.sentMs + (performance.now() - answered.at);",
      },
      {
        file: "daemon/mesh/witness/holds.ts",
        find: "#pings: { readonly sequence: number; readonly sentMs: number }[]",
        put: "#pings: { readonly sequence: number; readonly sentMs: number; readonly at: number }[]",
      },
      {
        file: "daemon/mesh/witness/holds.ts",
        find: "{ sequence: this.#sequence, sentMs: nowMs }",
        put: "{ sequence: this.#sequence, sentMs: nowMs, at: performance.now() }",
      },
    ],
  },
  {
    bug: "late-lease",
    what: "a lease counts from the arrival of the leader's answer, not from the send of the renewal",
    edits: [
      {
        file: "daemon/agent/link/lease.ts",
        find: "const deadlineMs = sentAt + this.#leaseMs;",
        put: "const deadlineMs = nowMs + this.#leaseMs;",
      },
    ],
  },
  {
    bug: "unconfirmed-renewal",
    what: "a renewal is acknowledged without a confirmed round",
    edits: [
      {
        file: LEASES,
        find: "      try {\n        await this.#options.store.readBarrier();\n      } catch {\n        continue;\n      }\n",
        put: "      await Promise.resolve();\n",
      },
    ],
  },
  {
    bug: "no-common-instant",
    what: "what the witnesses said at different instants is put together",
    // The simulator needs about a thousand seeds for it.
    unitTests: "daemon/leader/leases.timers.test.ts",
    edits: [
      {
        file: LEASES,
        find: "      for (const [witness, said] of answers) silentMs.set(witness, said.get(id) ?? 0);",
        put:
          "      for (const [witness, said] of answers)\n" +
          "        SAID.set(`${id} ${witness}`, Math.max(SAID.get(`${id} ${witness}`) ?? 0, said.get(id) ?? 0));\n" +
          "      for (const witness of alive) silentMs.set(witness, SAID.get(`${id} ${witness}`) ?? 0);",
      },
      {
        file: LEASES,
        find: "    this.#relied.set(session, witnessGeneration);",
        put:
          "    this.#relied.set(session, witnessGeneration);\n" +
          "    for (const key of SAID.keys()) if (key.startsWith(`${node} `)) SAID.delete(key);",
      },
      {
        file: LEASES,
        find: "const TICK_INTERVAL_MS = 250;",
        put: "const TICK_INTERVAL_MS = 250;\nconst SAID = new Map<string, number>();",
      },
    ],
  },
  {
    bug: "forgetful-witness",
    what: "a witness that was started again forgets whom it has answered",
    edits: [
      {
        file: "daemon/mesh/witness/witness.ts",
        find: "?? this.#startedMs",
        put: "?? this.#startedMs - 60_000",
      },
    ],
  },
  {
    bug: "witnesses-at-once",
    what: "the set of witnesses is changed in one step",
    // The simulator can need more than 400 seeds for it. The fencing model has it too, as rule-15a.
    unitTests: "state/apply/witnesses.test.ts",
    edits: [
      {
        file: "state/apply/witnesses.ts",
        find: "witnesses: { current, next: { generation, members } }",
        put: "witnesses: { current: { generation, members }, next: null }",
      },
    ],
  },
  {
    bug: "changed-rule",
    what: "what the loss of a node means is looked up when it is lost, not fixed with the attempt",
    edits: [
      {
        file: "state/nodes/node-loss.ts",
        find: '  return current.attempt.onNodeLost === "wait" && hasStarted(current);',
        put: '  return current.attempt.onNodeLost === "wait" && current.attempt.parts.length > 99;',
      },
    ],
  },
  {
    bug: "thaw-by-lease",
    what: "a new lease resumes a paused part without an order",
    edits: [
      {
        file: DEADLINES,
        find: " || (running === undefined && !isOrdered)) return null;",
        put: ") return null;",
      },
      { file: AGENT, find: "return this.#discard(part);", put: "return this.#endPart(part, order.graceMs);" },
    ],
  },
  {
    bug: "thaw-by-old-order",
    what: "an order of an earlier session resumes a paused part",
    // The order to stop comes before the new lease, and takes the old order back.
    unitTests: "daemon/agent/agent-pause.ci.test.ts",
    edits: [
      { file: DEADLINES, find: "this.#orderedIn.get(part) === session", put: "this.#orderedIn.has(part)" },
    ],
  },
  {
    bug: "grace-after-give-up",
    what: "an attempt that was given up resumes for a grace period",
    edits: [
      {
        file: "daemon/leader/sessions.ts",
        find: "fence, graceMs: STOP_GRACE_MS }",
        put: "fence, graceMs: STOP_GRACE_MS, isCurrent: true }",
      },
    ],
  },
  {
    bug: "no-order-to-resume",
    what: "a part that resumes stays in its old session, and so gets no order",
    edits: [{ file: "state/nodes/node-loss.ts", find: "{ ...part, session: node.session }", put: "part" }],
  },
  {
    bug: "wait-by-wall-clock",
    what: "the wait for a lost node is measured by the wall clock",
    unitTests: "daemon/leader/node-timeouts.test.ts",
    edits: [
      {
        file: "daemon/leader/node-timeouts.ts",
        find: "Math.round((before.get(session) ?? committed.ms) + passedMs)",
        put: "now() - state.since",
      },
    ],
  },
  {
    bug: "short-wait",
    what: "the end of one job's wait gives up all parts on the node",
    // About one run in a thousand keeps a node with two different waits away for long enough.
    unitTests: "state/pause.test.ts",
    edits: [
      {
        file: "state/nodes/node-loss.ts",
        find: "if (waitMs <= waitedMs)",
        put: "if (waitMs < Infinity)",
      },
    ],
  },
  {
    bug: "unfenced-for-good",
    what: "a node that was the only witness keeps its ranks without a deadline",
    unitTests: "daemon/agent/agent-pause.ci.test.ts",
    edits: [{ file: "daemon/executor/executor.ts", find: "{ allowEarlier: true }", put: "{}" }],
  },
  {
    bug: "leaves-with-last-copy",
    what: "a node leaves before its last copies have moved",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [
      {
        file: "state/artifacts/clean-up.ts",
        find: '{ kind: "removal" }).kind === "delete"',
        put: '{ kind: "removal" }) !== null',
      },
    ],
  },
  {
    bug: "name-counts-as-copy",
    what: "a new machine counts as a holder of what a removed node of its name had",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [
      {
        file: "state/artifacts/catalogue.ts",
        find: "!lacking.includes(name)",
        put: "lacking !== null",
      },
    ],
  },
  {
    bug: "copies-only-on-spot",
    what: "two copies on spot nodes count as enough",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [{ file: "state/artifacts/plan.ts", find: "(lacksCopy || isExposed)", put: "lacksCopy" }],
  },
  {
    bug: "wiped-copy-counts",
    what: "a node is not asked for the copies that the catalogue counts on",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [{ file: "state/artifacts/audit.ts", find: "isCounted: true", put: "isCounted: false" }],
  },
  {
    bug: "repaired-copy-collected",
    what: "a node deletes a copy that it got by repair",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [
      {
        file: "state/artifacts/gate.ts",
        find: "holdersOf(view, artifact).includes(node)",
        put: "artifact.named.includes(node)",
      },
    ],
  },
  {
    bug: "results-stay-on-spot",
    what: "the results of an ended job stay only on its spot node",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [{ file: "state/artifacts/plan.ts", find: 'atRisk === "eager"', put: 'atRisk === "keep"' }],
  },
  {
    bug: "copies-kept-for-ever",
    what: "the record of an artifact outlives all that needed it",
    unitTests: "scheduler/explain/copies.ci.test.ts",
    edits: [{ file: "state/artifacts/clean-up.ts", find: " && job.removed === undefined", put: "" }],
  },
  {
    bug: "lower-term",
    what: "orders of a lower leader term are obeyed",
    // A leader that was replaced can take no session in, so none of its orders comes after one of the next leader.
    unitTests: "daemon/agent/ledger.test.ts",
    edits: [
      { file: "daemon/agent/ledger.ts", find: "    if (term < this.#highestTerm) return false;\n", put: "" },
    ],
  },
  {
    bug: "unsynced-tombstone",
    what: "the ledger is not synced",
    edits: [{ file: "runtime/node-files.ts", find: "    await promisify(fsync)(file);", put: "" }],
  },
  {
    bug: "early-release",
    what: "what an attempt held is released before all of it has stopped",
    edits: [
      {
        file: "state/finish.ts",
        find: 'part.progress.kind === "stopped"',
        put: '["exited", "stopped"].includes(part.progress.kind)',
      },
    ],
  },
  {
    bug: "unproven-gpu",
    what: "a GPU is offered, and given to the next attempt, before it is proven free",
    edits: [
      {
        file: "daemon/agent/gpus/gpu-watch.ts",
        find: "    if (uuids.length === 0) return null;",
        put: "    if (uuids.length < 1_000_000) return null;",
      },
    ],
  },
  {
    bug: "wrong-order",
    what: "a job of low priority goes before one of high priority",
    edits: [
      {
        file: "model/queueing/queue-position.ts",
        find: "queuedFrom - priorityPoints",
        put: "queuedFrom + priorityPoints",
      },
    ],
  },
  {
    bug: "stale-watch",
    what: "a watch begins with what a leader knows, who may have been replaced",
    edits: [
      {
        file: "daemon/api/jobs/watch-job.ts",
        find: "await freshStore(context);",
        put: "await Promise.resolve(storeOf(context));",
      },
      {
        file: "daemon/api/jobs/watch-job.ts",
        find: "import { freshStore }",
        put: "import { storeOf }",
      },
    ],
  },
];
