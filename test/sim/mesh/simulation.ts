import "./simulated-node.ts";
import { FORMAT } from "../../../model/format.ts";
import type { Command } from "../../../model/command.ts";
import { nodeId } from "../../../model/ids.ts";
import type { TestMachine } from "../../../state/testing/cluster.fixture.ts";
import type { Member } from "../../../daemon/mesh/members/directory.ts";
import { Clock } from "../clock.ts";
import { MachineClock } from "../machine-clock.ts";
import { enterProcess, withSimulatedGlobals } from "../node-globals.ts";
import { Random } from "../random.ts";
import type { Outcome } from "../simulator.ts";
import { Verdict } from "../verdict.ts";
import { Bill } from "./checks/bill.ts";
import { Committed } from "./checks/committed.ts";
import { checkLoss, checkPause } from "./checks/needless-loss.ts";
import { Preemptions } from "./checks/preemptions.ts";
import { Priorities } from "./checks/priorities.ts";
import { StatedLoss } from "./checks/stated-loss.ts";
import { Cloud, cloudPlan } from "./cloud.ts";
import { Consensus } from "./consensus.ts";
import { Faults } from "./faults.ts";
import { Followers } from "./followers.ts";
import { GroundTruth } from "./ground-truth.ts";
import { MeshNode } from "./mesh-node.ts";
import { MeshNetwork } from "./network.ts";
import { Recovery } from "./recovery.ts";
import { Saves } from "./saves.ts";
import type { Scenario } from "./scenario.ts";
import { programs, Users } from "./users.ts";
import { Work } from "./work.ts";

/** A run with more events than this does not end by itself. */
const EVENTS_MAX = 1_000_000;

/** The daemons of a run, and everything around them. */
export interface World {
  readonly scenario: Scenario;
  readonly clock: Clock;
  readonly random: Random;
  readonly verdict: Verdict;
  readonly truth: GroundTruth;
  readonly network: MeshNetwork;
  readonly consensus: Consensus;
  /** By number, beginning with 1. */
  readonly nodes: readonly MeshNode[];
  readonly users: Users;
  readonly followers: Followers;
  /** Its machines are not among `nodes`. */
  readonly cloud: Cloud;
  readonly log: (line: string) => void;
}

/** The world without those who use it. */
export type Mesh = Omit<World, "users" | "followers" | "cloud">;

/** Runs a scenario to its end or its first failure. Deterministic. */
export async function simulate(
  scenario: Scenario,
  print: (line: string) => void = () => {},
): Promise<Outcome> {
  const random = new Random(`run ${scenario.seed}`);
  const clock = new Clock(random.fork("clock"));
  const verdict = new Verdict(clock);
  const log = (line: string): void => print(`${clock.now.toFixed(0).padStart(7)} ${line}`);
  const truth = new GroundTruth(verdict, log, {
    onEnded: (rank, by, code) => {
      cloud.ended(rank, by, code);
      work.ended(rank, by, code);
    },
    onFrozen: (rank) => checkPause(world, rank),
    onThawed: (rank) => committed.checkThaw(consensus.view, rank),
  });
  const network = new MeshNetwork(clock, random.fork("network"), verdict, scenario);
  const members = Array.from({ length: scenario.nodes }, (_, at): Member => {
    const raftRole = at < scenario.voters ? "voter" : "client";
    return { name: `n${at + 1}`, number: at + 1, address: `n${at + 1}:7400`, raftRole };
  });
  const committed: Committed = new Committed(verdict, truth, clock);
  const priorities = new Priorities(verdict);
  const consensus: Consensus = new Consensus({
    clock,
    random: random.fork("consensus"),
    isOpen: (from, to) => network.links.isOpen(`n${from}`, `n${to}`),
    roundMs: 2 * scenario.delayMs + scenario.disk.fsyncMs,
    voters: members.filter(({ raftRole }) => raftRole === "voter").map(({ number }) => number),
    meshBootstrap: meshBootstrap(members),
    onProposed: (view, command) => {
      if (command.kind === "placeGang" || command.kind === "makeRoom") priorities.proposed(view, command);
      if (command.kind === "makeRoom") statedLoss.proposed(command);
      if (command.kind === "askMachine") bill?.ordered(view, command);
    },
    onCommand: (command, apply) => {
      if (command.kind === "expireNode") checkLoss(world, command.node);
      const result = committed.check(consensus.view, command, apply);
      bill?.committed(command);
      if (result.kind !== "refused") {
        preemptions?.accepted(command);
        statedLoss.accepted(command);
      }
      followers.committed(consensus.view);
      log(`   ${summaryOf(command)}: ${result.kind === "refused" ? result.reason : result.kind}`);
      return result;
    },
    onElected: (leader) => {
      verdict.mark("leader change");
      faults.elected(leader);
    },
  });
  const isFair = scenario.minRunSeconds !== undefined;
  const boot = (name: string, known: readonly Member[], more: TestMachine): MeshNode => {
    const own = random.fork(name);
    const machine = new MachineClock(clock, 1 + scenario.clockDrift * own.pick([-1, 1, own.between(-1, 1)]));
    return new MeshNode(name, {
      clock,
      machine,
      random: own,
      verdict,
      truth,
      network,
      consensus,
      members: known,
      programOf: programs(scenario.seed, scenario.jobs, (rank) => work.start(rank)),
      saves: () => saves,
      rates: scenario.kernel,
      disk: scenario.disk,
      hardware: { gpus: scenario.gpus, slots: 16, ...more },
      makerFor: (process) => cloud.makerFor(process),
      callsPeers: scenario.cloud !== undefined || isFair,
      onLeftBehind: (reason) => {
        if (!cloud.isGivenUp(name)) verdict.fail("nobody is left behind", `${name}: ${reason}`);
      },
      onInquiry: (name) => faults.questioned(name),
      log,
    });
  };
  const nodes = members.map(({ name }) => boot(name, members, {}));
  const parts = { scenario, clock, random, verdict, truth, network, consensus, nodes, log };
  const users: Users = new Users(parts);
  const work: Work = new Work(parts, {
    onBegun: (run) => {
      statedLoss.begun(run);
      saves.begun(run);
    },
    onWritten: (run, isSave) => saves.written(run, isSave),
  });
  const saves: Saves = new Saves(parts, users, work);
  const statedLoss: StatedLoss = new StatedLoss(parts, work);
  const followers: Followers = new Followers(parts);
  const cloud: Cloud = new Cloud(parts, users, (name, hardware) =>
    boot(name, members, { pool: cloudPlan.pool, ...hardware }),
  );
  const world: World = { ...parts, users, followers, cloud };
  const faults: Faults = new Faults(world);
  const bill: Bill | undefined = scenario.cloud && new Bill(world, scenario.cloud);
  const preemptions: Preemptions | null = isFair ? new Preemptions(parts) : null;
  const recovery = new Recovery(world, faults);

  const run = (): Promise<void> =>
    clock.run(() => {
      // Outside the events of a process nothing may ask for a timer.
      enterProcess(null);
      if (clock.events > EVENTS_MAX) verdict.fail("a run ends", `${EVENTS_MAX} events`);
      return verdict.failure !== null || recovery.isOver;
    });
  for (const error of await errorsOf(() => withSimulatedGlobals(run))) {
    verdict.fail(
      "no daemon ends with an error",
      error instanceof Error ? String(error.stack) : String(error),
    );
  }
  const { failure, marks } = verdict;
  return { failure, marks, hash: clock.hash, events: clock.events, operations: users.answered };
}

/** The errors that `action` throws, and rejections that nothing handles: either would end a daemon. */
async function errorsOf(action: () => Promise<void>): Promise<readonly unknown[]> {
  const errors: unknown[] = [];
  const note = (error: unknown): void => void errors.push(error);
  process.on("unhandledRejection", note);
  await action().catch(note);
  // Node reports unhandled rejections when no promise is left to settle.
  await new Promise((resolve) => setImmediate(resolve));
  process.off("unhandledRejection", note);
  return errors;
}

function summaryOf(command: Command): string {
  const { kind } = command;
  const job = "job" in command ? ` ${command.job}` : "";
  const attempt = "attempt" in command ? `.${command.attempt}` : "";
  const node =
    kind === "registerNode" ? ` ${command.facts.id}` : "node" in command ? ` on ${command.node}` : "";
  const victims = kind === "makeRoom" ? ` ${JSON.stringify(command.victims)}` : "";
  return `${kind}${job}${attempt}${node}${victims}${kind === "reportPart" ? ` ${command.report.kind}` : ""}`;
}

/** The first commands of a mesh that has admitted all these members. */
function meshBootstrap(members: readonly Member[]): readonly Command[] {
  const token = { id: "token", secretHash: "hash" };
  const authority = { certificatePem: "certificate", privateKeyPem: "key" };
  const [firstNode, ...others] = members.map(({ name }) => nodeId(name));
  if (firstNode === undefined) throw new Error("a mesh has at least one node");
  return [
    { kind: "initialiseMesh", at: 0, meshId: "mesh", authority, founder: firstNode, format: FORMAT },
    { kind: "addJoinToken", at: 0, ...token, expiresAt: Number.MAX_SAFE_INTEGER },
    ...others.map((node): Command => {
      const { id: tokenId, secretHash } = token;
      return { kind: "admitNode", at: 0, requestId: `admit-${node}`, node, tokenId, secretHash };
    }),
  ];
}
