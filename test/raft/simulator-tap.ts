/** Runs the replica simulator of the old release, with a twin in the place of each replica's core. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DurableLog } from "../../daemon/raft/consensus/durable-log.ts";
import type { Message } from "../../daemon/raft/consensus/message.ts";
import type { Simulator } from "../sim/simulator.ts";
import type { OldCore, OldMessage, OldNode, OldReady } from "./old-core.ts";
import { Twin } from "./twin.ts";

/** The old driver's arguments for its core. */
interface OldConfig {
  readonly id: number;
  readonly storage: DurableLog;
  readonly applied: number;
  readonly electionTick: number;
  readonly heartbeatTick: number;
  readonly maxSizePerMsg: number;
  readonly maxCommittedSizePerReady: number;
  readonly maxUncommittedEntriesSize: number;
  readonly maxInflightMsgs: number;
  readonly maxInflightBytes: number;
  readonly randomizedElectionTicks: (electionTicks: number) => number;
}

/** Returns a function that runs one seed, and throws at a difference or at any other failure. */
export async function tapSimulator(old: OldCore, folder: string): Promise<(seed: number) => Promise<void>> {
  const loopFile = join(folder, "daemon/raft/raft-loop.ts");
  const tapped = readFileSync(loopFile, "utf8").replace("new RawNode(", "tap.makeNode(");
  writeFileSync(loopFile, `${tapped}\nexport const tap = {};\n`);
  const { tap } = (await import(loopFile)) as { tap: { makeNode: (config: OldConfig) => object } };
  const { simulator } = (await import(join(folder, "test/sim/replicas.ts"))) as { simulator: Simulator };
  let twins = 0;
  tap.makeNode = (config) => {
    twins++;
    return twinAsOldNode(old, config);
  };
  return async (seed) => {
    twins = 0;
    const { failure } = await simulator.tryOnce(seed);
    if (failure !== null) throw new Error(`${failure.invariant}: ${failure.detail}`);
    if (twins === 0) throw new Error("the simulator has run without twins");
  };
}

function twinAsOldNode(old: OldCore, config: OldConfig): Omit<OldNode, "setRandomizedElectionTicks"> {
  const { id, electionTick } = config;
  const settings = {
    id,
    electionTicks: electionTick,
    heartbeatTicks: config.heartbeatTick,
    messageBytesMax: config.maxSizePerMsg,
    applyingBytesMax: config.maxCommittedSizePerReady,
    uncommittedBytesMax: config.maxUncommittedEntriesSize,
    inflightMessagesMax: config.maxInflightMsgs,
    inflightBytesMax: config.maxInflightBytes,
    nameMember: String,
  };
  const twin = new Twin(old, settings, config.storage, config.applied);
  const reports = new WeakMap<OldMessage, () => void>();

  const refuse = (): never => {
    throw twin.refusal ?? new Error("the old core has refused nothing");
  };

  /** Replaces the responses to the member itself by one, which stands for the report to both cores. */
  const withReport = (work: OldMessage, report: () => void): OldMessage => {
    const token = old.message({ type: "report", to: id });
    reports.set(token, report);
    return { ...work, responses: [token, ...work.responses.filter(({ to }) => to !== id)] };
  };

  return {
    tick: () => twin.tick((config.randomizedElectionTicks(electionTick) + 0.5) / electionTick - 1),
    step(message) {
      const report = reports.get(message);
      if (report !== undefined) report();
      else if (message.type !== "MsgProp") twin.receive(message as Message);
      else if (!twin.propose(message.entries.map(({ data }) => data))) refuse();
    },
    proposeConfChange: (change) => twin.proposeChange(change) || refuse(),
    applyConfChange: (change) => twin.applyChange(change) ?? refuse(),
    readIndex: (name) => twin.read(name),
    transferLeader: (to) => twin.transferLead(to),
    campaign: () => twin.campaign(),
    forgetLeader: () => twin.forgetLeader(),
    reportUnreachable: (member) => twin.messageLost(member),
    reportSnapshot: (member, arrived) => twin.snapshotEnded(member, arrived),
    hasReady: () => twin.hasEffects,
    ready(): OldReady {
      const { ready, written, applied } = twin.takeEffects();
      const messages = ready.messages.map((message) => {
        if (message.to === old.LOCAL_APPEND_THREAD) return withReport(message, written);
        return message.to === old.LOCAL_APPLY_THREAD ? withReport(message, applied) : message;
      });
      return { ...ready, messages };
    },
    basicStatus: () => twin.node.basicStatus(),
    status: () => twin.node.status(),
  };
}
