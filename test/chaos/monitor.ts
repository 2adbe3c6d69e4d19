import { statSync } from "node:fs";
import type { Disturbance, MemorySample } from "./history.ts";
import { readProc, type Host } from "./host.ts";
import { now } from "./time.ts";

const INTERVAL_MS = 500;
const MEMORY_INTERVAL_SECONDS = 5;
/** A lease is always at least this far ahead: docs/internals/fencing.md. */
const RESERVE_SECONDS = 4;
/** A daemon that waits for a CPU for more than this share of the reserve may miss its lease. */
const STARVED_SHARE = 0.6;
const STALL_SECONDS = 2;

/**
 * Measures the daemons from outside: their memory, and the delays that no fault has planned. With those on record, a
 * lease that ends because the test's machine is overloaded is not blamed on the mesh.
 */
export class Monitor {
  readonly disturbances: Disturbance[] = [];
  readonly memory: MemorySample[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(hosts: readonly Host[]) {
    const watches = hosts.map((host) => this.#watch(host));
    const nodes = hosts.map(({ name }) => name);
    let from = now();
    this.#timer = setInterval(() => {
      const to = now();
      if (to - from > STALL_SECONDS)
        this.disturbances.push({ kind: "overload", nodes, from, to, effect: "standstill" });
      from = to;
      for (const watch of watches) watch(to);
    }, INTERVAL_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #watch(host: Host): (at: number) => void {
    const nodes = [host.name];
    const readyMark = (): number | undefined =>
      host.machine.isOn ? statSync(host.data.readyFile, { throwIfNoEntry: false })?.mtimeMs : undefined;
    let [pid, mark, servedAt, sampledAt] = [host.findDaemon() ?? 0, readyMark(), now(), 0];
    let waits: readonly { readonly at: number; readonly seconds: number }[] = [];
    return (at) => {
      const newMark = readyMark();
      if (newMark === undefined) return;
      if (newMark !== mark) {
        const isSlow = at - servedAt > RESERVE_SECONDS;
        const [kind, effect] = isSlow
          ? (["slow restart", "loss"] as const)
          : (["quick restart", "silence"] as const);
        this.disturbances.push({ kind, nodes, from: servedAt, to: at, effect });
        [pid, mark, waits] = [host.findDaemon() ?? 0, newMark, []];
      }
      const kibibytes = /^RssAnon:\s+(\d+)/m.exec(readProc(pid, "status"))?.[1];
      if (kibibytes === undefined) return;
      servedAt = at;
      // The second field is the time on a run queue in ns: Linux, Documentation/scheduler/sched-stats.rst.
      const seconds = Number(readProc(pid, "schedstat").split(" ")[1]) / 1e9;
      waits = [...waits.filter((wait) => wait.at >= at - RESERVE_SECONDS), { at, seconds }];
      if (seconds - (waits[0]?.seconds ?? seconds) > STARVED_SHARE * RESERVE_SECONDS) {
        this.disturbances.push({
          kind: "overload",
          nodes,
          from: at - RESERVE_SECONDS,
          to: at,
          effect: "loss",
        });
        waits = [];
      }
      if (at - sampledAt < MEMORY_INTERVAL_SECONDS) return;
      sampledAt = at;
      this.memory.push({ at, node: host.name, pid, mebibytes: Math.round(Number(kibibytes) / 1_024) });
    };
  }
}
