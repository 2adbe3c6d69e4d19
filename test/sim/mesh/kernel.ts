import { WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import type { CommandSpec, Executor, PartHandle, StartedCommand } from "../../../daemon/executor/executor.ts";
import { FakeExecutor } from "../../../daemon/executor/testing/fake-executor.ts";
import type { FakeClock, FakeProgram } from "../../../daemon/executor/testing/fake-executor.ts";
import type { Clock } from "../clock.ts";
import type { MachineClock } from "../machine-clock.ts";
import type { Process } from "../process.ts";
import type { Random } from "../random.ts";
import type { GpuUser, GpuUsers } from "../../../daemon/agent/gpus/gpu-users.ts";
import { PROGRAM_CHECK } from "../../../daemon/agent/part/hooks/job-commands.ts";
import { nameOf } from "./ground-truth.ts";
import type { GroundTruth, Rank } from "./ground-truth.ts";

/** What a command of a job does. */
export type ProgramOf = (rank: Rank, jobName: string) => FakeProgram;

/** How slowly a machine carries out orders for its commands. */
export interface KernelRates {
  /** The mean time in ms between an order of the daemon and its execution. */
  readonly forkMs: number;
  /** How often the shim reads the clock, and the kernel kills, as late as the lease rule allows. */
  readonly lateShare: number;
}

export interface KernelOptions {
  readonly node: string;
  readonly machine: MachineClock;
  readonly clock: Clock;
  readonly random: Random;
  readonly truth: GroundTruth;
  readonly programOf: ProgramOf;
  readonly rates: KernelRates;
}

/** How long the driver keeps the GPUs of an ended process: usually only a moment. */
const HELD_BY_DRIVER_MS_MAX = [300, 300, 3_000, 8_000] as const;

/** The resolution of the boot clock. */
const CLOCK_STEP_MS = 10;
const USUALLY_LATE_MS_MAX = 200;
/** Less than the 2 s that the lease rule allows for shim and kernel. */
const LATE_MS = [1_500, 1_950] as const;

/**
 * One boot of a machine, with everything that outlives its daemons: the boot clock, the shims and the commands under
 * them. Reports what really runs to the ground truth.
 */
export class Kernel {
  readonly #options: KernelOptions;
  readonly #startedAtMs: number;
  readonly #executor: FakeExecutor;
  readonly #ranks = new Set<Rank>();
  /** The same by part and command. */
  readonly #byName = new Map<string, Rank>();
  /** Ended ranks whose GPUs the driver still holds. */
  readonly #dead = new Set<Rank>();
  #isUp = true;

  constructor(options: KernelOptions) {
    this.#options = options;
    this.#startedAtMs = options.machine.monotonicMs();
    const clock: FakeClock = {
      bootClockMs: () => this.bootClockMs(),
      at: (atMs, call) => this.#at(atMs, call),
    };
    const onPause = ({ id }: PartHandle, command: string, isPaused: boolean): void => {
      const rank = this.#byName.get(`${id} ${command}`);
      if (rank !== undefined) options.truth[isPaused ? "frozen" : "thawed"](rank);
    };
    this.#executor = new FakeExecutor({ clock, program: (spec) => this.#programOf(spec), onPause });
  }

  bootClockMs(): number {
    const upMs = this.#options.machine.monotonicMs() - this.#startedAtMs;
    return Math.floor(upMs / CLOCK_STEP_MS) * CLOCK_STEP_MS;
  }

  /** The machine loses its power, and everything on it ends. */
  powerOff(): void {
    this.#isUp = false;
    for (const rank of this.#ranks) this.#options.truth.ended(rank, "power");
    for (const rank of [...this.#ranks, ...this.#dead]) this.#options.truth.released(rank);
  }

  /** The executor as a daemon's process uses it. Orders are carried out even if the process ends meanwhile. */
  executorFor(process: Process): Executor {
    const executor = this.#executor;
    const order = <T>(work: () => Promise<T>): Promise<T> => this.#order(process, work);
    return {
      openPart: (part) => order(() => executor.openPart(part)),
      openContainer: (part) => order(() => executor.openContainer(part)),
      pullOf: () => null,
      pids: () => [],
      limitsReached: () => [],
      freeze: async () => undefined,
      start: (part, command) => order(() => this.#start(part, command)),
      wait: (part, name, signal) => order(() => executor.wait(part, name, signal)),
      cpuMs: (part, name) => order(() => executor.cpuMs(part, name)),
      stop: (part, name, graceMs) => order(() => executor.stop(part, name, graceMs)),
      endPart: (part, graceMs) => order(() => executor.endPart(part, graceMs)),
      holdStop: () => undefined,
      haveSaversEnded: () => true,
      setDeadline: (part, atMs, options) => order(() => executor.setDeadline(part, atMs, options)),
      list: () => order(() => executor.list()),
      forgetPart: (part) => order(() => executor.forgetPart(part)),
    };
  }

  /** The users of the GPUs according to the driver. */
  gpuUsers(process: Process): Promise<GpuUsers> {
    const usersBy = (rank: Rank, isAlive: boolean): readonly GpuUser[] =>
      rank.gpus.map((gpuUuid) => {
        const [who, attempt] = [nameOf(rank), `${rank.job}.${rank.attempt}`];
        return isAlive ? { gpuUuid, kind: "part", attempt, who } : { gpuUuid, kind: "unseen", who };
      });
    return this.#order(process, async () => {
      const running = [...this.#ranks].flatMap((rank) => usersBy(rank, true));
      return {
        kind: "known",
        users: [...running, ...[...this.#dead].flatMap((rank) => usersBy(rank, false))],
      };
    });
  }

  #order<T>(process: Process, work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      process.device(this.#options.random.around(this.#options.rates.forkMs), () => {
        if (!this.#isUp) return;
        work().then(
          (value) => process.take("io", () => resolve(value)),
          (error: unknown) => process.take("io", () => reject(error)),
        );
      });
    });
  }

  async #start(part: PartHandle, spec: CommandSpec): Promise<StartedCommand> {
    const { truth } = this.#options;
    const started = await this.#executor.start(part, spec);
    if (started.adopted) return started;
    const rank = this.#rankOf(spec);
    this.#ranks.add(rank);
    this.#byName.set(`${part.id} ${spec.name}`, rank);
    truth.started(rank, this.#executor.isPaused(part, spec.name));
    void this.#executor.wait(part, spec.name).then(({ endedBy, code }) => {
      this.#ranks.delete(rank);
      this.#dead.add(rank);
      truth.ended(rank, endedBy, code);
      const { clock, random } = this.#options;
      clock.after(random.next() * random.pick(HELD_BY_DRIVER_MS_MAX), () => {
        if (!this.#isUp) return;
        this.#dead.delete(rank);
        truth.released(rank);
      });
    });
    return started;
  }

  #programOf(spec: CommandSpec): FakeProgram {
    // The check of which programs the job's ranks run. It takes equally long for each job.
    if (spec.name === PROGRAM_CHECK) return { runsForMs: 50, code: 0, onTerm: "end" };
    return this.#options.programOf(this.#rankOf(spec), spec.env["GPUMESH_JOB_NAME"] ?? "");
  }

  #rankOf({ name, env }: CommandSpec): Rank {
    return {
      node: this.#options.node,
      job: Number(env["GPUMESH_JOB_ID"]),
      attempt: Number(env["GPUMESH_ATTEMPT"]),
      command: name,
      gpus: (env["CUDA_VISIBLE_DEVICES"] ?? "").split(",").filter((uuid) => uuid !== ""),
      meetsAt: env["MASTER_ADDR"] ?? "",
      gpuThousandths: Math.round(Number(env["GPUMESH_GPU_FRACTION"] ?? 1) * WHOLE_GPU),
    };
  }

  #at(atMs: number, call: () => void): () => void {
    const { machine, clock, random, rates } = this.#options;
    const lateMs = random.chance(rates.lateShare)
      ? random.between(...LATE_MS)
      : random.next() * USUALLY_LATE_MS_MAX;
    const stepMs = Math.ceil(atMs / CLOCK_STEP_MS) * CLOCK_STEP_MS;
    const untilMs = this.#startedAtMs + stepMs + lateMs - machine.monotonicMs();
    return clock.after(untilMs / machine.rate, () => {
      if (this.#isUp) call();
    });
  }
}
