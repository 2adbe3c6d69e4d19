import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { HELD_POOL, SubmitLoad, type Submit } from "../harness/submit-load.ts";
import type { TestDaemon } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { durationsMs, RawLog, readRawLog } from "./raw-log.ts";

const DAEMONS = 3;
const ROUNDS_DEFAULT = 100;
const PER_SECOND = 50;
/**
 * The time from a complete mesh to the next kill, uniformly random, so that kills do not coincide with periodic work of
 * the daemons.
 */
const CALM_MS_MIN = 300;
const CALM_MS_MAX = 800;
const PERCENTS = [50, 90, 99, 100] as const;

/**
 * Kills the leader of three real daemons (SIGKILL) repeatedly, under a constant load of submits. A third of the submits
 * go to each daemon first. The benchmark measures the time from the kill to the first acknowledgement of a submit that
 * was sent after it. A killed daemon restarts, and the next kill waits until its log has everything that the leader's
 * had.
 *
 *   --rounds N   how often (100)
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { rounds: { type: "string" } } });
  const rounds = Number(values.rounds ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const pool = (number: number): string => (number === DAEMONS ? HELD_POOL : "default");
  const mesh = await TestMesh.start({ daemons: DAEMONS, slots: 2, pool });
  try {
    const raw = new RawLog(rawFile);
    const round = new Round(mesh, raw);
    const load = await SubmitLoad.start(mesh, {
      perSecond: PER_SECOND,
      onAcknowledged: (submit) => round.acknowledged(submit),
    });
    for (let number = 1; number <= rounds; number += 1) await round.run(number);
    await load.stop();
    raw.close();
    const { acknowledged, lost, doubled } = await load.count();
    const { table, result } = metricsOf(rawFile);
    const counts = { acknowledged, lost: lost.length, doubled: doubled.length };
    const broken = [
      ...lost.map((request) => `lost ${request}`),
      ...doubled.map((request) => `doubled ${request}`),
    ];
    const verdict = `${acknowledged} submits acknowledged, ${lost.length} lost, ${doubled.length} made two jobs`;
    return {
      table: [table, verdict, ...broken].join("\n"),
      result: { ...result, ...counts },
      failed: broken.length > 0,
    };
  } finally {
    await mesh.stop();
  }
}

/** One round after another. Remembers the first submit that is acknowledged after a kill. */
class Round {
  readonly #mesh: TestMesh;
  readonly #raw: RawLog;
  #number = 0;
  #killedAt = Infinity;
  #served = false;

  constructor(mesh: TestMesh, raw: RawLog) {
    this.#mesh = mesh;
    this.#raw = raw;
  }

  acknowledged({ sentAt, request }: Submit): void {
    if (this.#served || sentAt < this.#killedAt) return;
    this.#served = true;
    this.#raw.add("ack", { round: this.#number, request });
  }

  async run(number: number): Promise<void> {
    const leader = await this.#mesh.leader();
    await sleep(CALM_MS_MIN + Math.random() * (CALM_MS_MAX - CALM_MS_MIN));
    this.#number = number;
    this.#served = false;
    this.#raw.add("kill", { round: number, node: leader.name });
    this.#killedAt = performance.now();
    const killed = leader.kill();
    await this.#mesh.until(() => this.#served, `an acknowledged submit after the kill of ${leader.name}`);
    this.#killedAt = Infinity;
    await killed;
    await leader.start();
    await this.#caughtUp(leader);
  }

  /**
   * Waits until the daemon's node has a session again, and its log has caught up with the others as they were at its
   * start.
   */
  async #caughtUp(restarted: TestDaemon): Promise<void> {
    const wanted = Math.max(...this.#mesh.daemons.map((daemon) => daemon.syncedIndex()));
    await this.#mesh.until(() => restarted.syncedIndex() >= wanted, `${restarted.name} to catch up`);
    await this.#mesh.until(async () => {
      const nodes = await this.#mesh.client.nodes();
      return nodes.every(({ state }) => state === "idle" || state === "busy");
    }, "all nodes to have a session");
  }
}

function metricsOf(rawFile: string): Pick<BenchResult, "table" | "result"> {
  const times = durationsMs(readRawLog(rawFile), { from: "kill", to: "ack", by: "round" });
  const rounded = (p: number): number => Math.round(percentile(times, p) * 10) / 10;
  const title = `${times.length} kills of the leader of ${DAEMONS} daemons, ${PER_SECOND} submits/s; ms`;
  const line = (name: string, cells: readonly string[]): string =>
    [name.padEnd(64), ...cells.map((cell) => cell.padStart(9))].join("");
  const table = [
    line(
      title,
      PERCENTS.map((p) => (p === 100 ? "max" : `p${p}`)),
    ),
    line(
      "from the kill to the next acknowledged submit",
      PERCENTS.map((p) => rounded(p).toFixed(1)),
    ),
  ].join("\n");
  return {
    table,
    result: { rounds: times.length, p50Ms: rounded(50), p99Ms: rounded(99), maxMs: rounded(100) },
  };
}
