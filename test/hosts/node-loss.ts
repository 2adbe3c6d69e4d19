import { join } from "node:path";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { bootSeconds, overlaps, rankLives, writeRecorder, type RankLife } from "../harness/rank-scripts.ts";
import type { TestDaemon } from "../harness/test-daemon.ts";
import type { TestMesh } from "../harness/test-mesh.ts";
import type { Hosts } from "./hosts.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

const HOST_COUNT = 5;
/** Longer than the mesh needs to declare a node lost. */
const UNTOUCHED_MS = 13_000;

/** How a node that runs a job is cut off. `leader only`: the other nodes still reach it, so its job must go on. */
export const CUTS = ["both ways", "out", "in", "leader only", "both ways, and the leader dies"] as const;
/** Not a cut of the network: the daemon is stopped, and only the shims watch what it runs. */
export const STALL = "its daemon stands still";
export type Cut = (typeof CUTS)[number] | typeof STALL;

/** The result of one cut. Times are in seconds of the boot clock. */
export interface LossRound {
  readonly cut: Cut;
  readonly cutAt: number;
  /** When the rank of the next attempt started; null if there must not be one. */
  readonly startedAt: number | null;
  /** How many ranks of two attempts ran at the same time. */
  readonly overlaps: number;
  /** True if a rank ended that should have gone on. */
  readonly healthyKilled: boolean;
}

/** The result of an outage that ends in time. Times are in seconds of the boot clock. */
export interface Return {
  /** For how long the rank had not run when the job was shown as paused. */
  readonly silentSeconds: number;
  readonly backAt: number;
  readonly runsAt: number;
  readonly attempts: number;
}

/** A mesh on five hosts, each with a network of its own. One host at a time is cut off while it runs a job. */
export class NodeLoss {
  readonly mesh: TestMesh;
  readonly stop: () => Promise<void>;
  readonly #hosts: Hosts;
  #rounds = 0;

  private constructor({ hosts, mesh, stop }: MeshOnHosts) {
    this.#hosts = hosts;
    this.mesh = mesh;
    this.stop = stop;
  }

  /** @param image the image in whose containers the jobs run; without it they run on the hosts directly */
  static async start(image?: string): Promise<NodeLoss> {
    return new NodeLoss(await startOnHosts(HOST_COUNT, 1, { image }));
  }

  /** Cuts off the node of a running job that does not wait for it, observes the job, and restores the mesh. */
  async round(cut: Cut): Promise<LossRound> {
    const { mesh } = this;
    const { id, finish, records, node, leader } = await this.#begin({ nodeTimeout: "0" });

    const cutAt = bootSeconds();
    if (cut === STALL) mesh.daemon(node).pause();
    else this.#cut(cut, numberOf(node), numberOf(leader.name));
    if (cut === "both ways, and the leader dies") await leader.killNode();
    let startedAt: number | null = null;
    if (cut === "leader only") {
      await sleep(UNTOUCHED_MS);
    } else {
      await mesh.until(() => rankLives(records).length === 2, "the rank of the next attempt");
      startedAt = rankLives(records)[1]?.from ?? null;
    }
    const lives = rankLives(records);
    const isAlive = bootSeconds() - (lives[0]?.to ?? 0) < 1;

    this.#hosts.heal();
    mesh.daemon(node).resume();
    if (leader.hasEnded) await leader.start();
    writeFileSync(finish, "");
    await mesh.succeeded(id);
    await mesh.untilWhole();
    const healthyKilled = cut === "leader only" && (!isAlive || lives.length !== 1);
    return { cut, cutAt, startedAt, overlaps: overlaps(rankLives(records)).length, healthyKilled };
  }

  /** Cuts off the node of a running job until it is lost, and then lets it return within the job's wait. */
  async outage(cut: "both ways" | typeof STALL): Promise<Return> {
    const { mesh } = this;
    const { id, finish, records, node, leader } = await this.#begin({});
    const life = (): RankLife => rankLives(records)[0] as RankLife;
    // The leader waits as long as the attempt has run, which includes the time until the node is lost.
    if (cut === STALL) mesh.daemon(node).pause();
    else this.#cut(cut, numberOf(node), numberOf(leader.name));
    await mesh.until(async () => Boolean((await mesh.client.job(id)).pause), "the pause");
    const silentSeconds = bootSeconds() - life().to;

    const backAt = bootSeconds();
    this.#hosts.heal();
    mesh.daemon(node).resume();
    await mesh.until(() => life().to > backAt || rankLives(records).length > 1, "the rank to run again");
    const runsAt = bootSeconds();
    writeFileSync(finish, "");
    const { attempts } = await mesh.succeeded(id);
    await mesh.untilWhole();
    return { silentSeconds, backAt, runsAt, attempts: attempts.length };
  }

  async #begin(properties: { readonly nodeTimeout?: string }) {
    const { mesh } = this;
    this.#rounds += 1;
    const [script, finish, records] = ["sh", "finish", "records"].map((end) =>
      join(mesh.dir, `loss-${this.#rounds}.${end}`),
    ) as [string, string, string];
    writeRecorder(script, records, finish);
    const pyTorchSettings = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    const id = await mesh.submit({
      name: "loss",
      nodeCount: 1,
      slotsPerNode: 1,
      pyTorchSettings,
      ...properties,
    });
    await mesh.until(() => rankLives(records).length === 1, "the first rank");
    const node = (await mesh.client.job(id)).attempts[0]?.parts[0]?.node ?? "";
    return { id, finish, records, node, leader: await this.#leaderBeside(node) };
  }

  /** The leader, on another node than this one. Transfers the lead first if necessary. */
  async #leaderBeside(node: string): Promise<TestDaemon> {
    const leader = await this.mesh.leader();
    if (leader.name !== node) return leader;
    await this.mesh.client.transferLeader();
    await this.mesh.untilAnotherLeads(leader);
    return this.mesh.leader();
  }

  #cut(cut: (typeof CUTS)[number], node: number, leader: number): void {
    for (let other = 1; other <= HOST_COUNT; other += 1) {
      if (other === node || (cut === "leader only" && other !== leader)) continue;
      if (cut !== "in") this.#hosts.cut(node, other);
      if (cut !== "out") this.#hosts.cut(other, node);
    }
  }
}

function numberOf(name: string): number {
  return Number(name.slice(1));
}
