import assert from "node:assert/strict";
import { type Command, requireSuccess } from "../command.ts";
import { DriverSuspension, type Resume } from "../driver-suspension.ts";
import { type GpuNode, lastStepIn, weightsIn } from "../gpu-node.ts";
import { listTree } from "../processes.ts";
import type { Check } from "../report.ts";

const TORCHRUN = "torchrun --standalone --local-addr 127.0.0.1";
/** None shares GPU memory between processes, or has managed memory: the driver's calls hang or fail on those. */
const PROGRAMS: readonly (readonly [title: string, line: string, ...packages: string[]])[] = [
  ["PyTorch with loader workers", "python3 train_torch.py"],
  ["torch.compile with CUDA graphs", "python3 train_torch.py --compile", "triton"],
  ["expandable segments", "PYTORCH_ALLOC_CONF=expandable_segments:True python3 train_torch.py"],
  ["one rank with NCCL", `${TORCHRUN} train_torch.py`],
  ["two ranks with Gloo", `${TORCHRUN} --nproc-per-node 2 train_torch.py --gloo`],
  ["a thread that writes pinned memory", "python3 pinned.py"],
  ["the Trainer", "python3 fine_tune.py", "transformers", "accelerate"],
  ["Lightning", "python3 train_lightning.py", "lightning"],
  // By default JAX takes three quarters of the GPU.
  [
    "JAX",
    "XLA_PYTHON_CLIENT_PREALLOCATE=false XLA_FLAGS=--xla_gpu_autotune_level=0 python3 train_jax.py",
    "jax",
  ],
];
const STEPS = "--steps 200";
const SUSPENDED_AT_STEPS = [10, 60, 110];

/** Unchanged programs, outside gpumesh, leave the GPU three times to one that fills it. */
export async function suspension(node: GpuNode, check: Check): Promise<void> {
  const driver = await DriverSuspension.open(node);
  const trials = PROGRAMS.map(([title, line, ...packages]) => new Trial(node, driver, title, line, packages));
  await Promise.all(trials.map((trial) => trial.start()));
  for (const step of SUSPENDED_AT_STEPS) {
    await Promise.all(trials.map((trial) => trial.suspendAt(step)));
    await check(`another program fills the GPU after step ${step}`, async () => {
      const [used, gib] = [await node.query("memory.used"), await node.shareInGiB(0.95)];
      await node.does(`python3 hold.py ${gib}`);
      return `${used} MiB were in use, and it took ${gib} GiB`;
    });
    await Promise.all(trials.map((trial) => trial.resume()));
  }
  for (const trial of trials)
    await check(`${trial.title}: the weights of an undisturbed run`, () => trial.compare());
}

/** One program and its undisturbed twin. After its first error it does nothing, and `compare` throws that error. */
class Trial {
  readonly title: string;
  readonly #node: GpuNode;
  readonly #driver: DriverSuspension;
  readonly #line: string;
  readonly #packages: readonly string[];
  readonly #times: string[] = [];
  #runs: { readonly calm: Command; readonly disturbed: Command } | null = null;
  #resume: Resume | null = null;
  #failure: { readonly error: unknown } | null = null;

  constructor(
    node: GpuNode,
    driver: DriverSuspension,
    title: string,
    line: string,
    packages: readonly string[],
  ) {
    this.title = title;
    this.#node = node;
    this.#driver = driver;
    this.#line = `${line} ${STEPS}`;
    this.#packages = packages;
  }

  start(): Promise<void> {
    return this.#unlessFailed(async () => {
      await this.#node.requirePackages(...this.#packages);
      this.#runs = {
        calm: this.#node.start(this.#line),
        disturbed: this.#node.start(`${this.#line} --pause 0.1`),
      };
    });
  }

  suspendAt(step: number): Promise<void> {
    return this.#unlessFailed(async () => {
      assert.ok(this.#runs);
      const { calm, disturbed } = this.#runs;
      await this.#node.until(() => lastStepIn(disturbed.stdout) >= step || !disturbed.isRunning);
      if (!disturbed.isRunning) requireSuccess(await disturbed.ended);
      const onGpu = await this.#node.queryProcesses();
      const pids = listTree(disturbed.pid).flatMap(({ pid }) => (onGpu.includes(pid) ? pid : []));
      this.#resume = await this.#driver.suspend(pids);
      await calm.ended;
    });
  }

  resume(): Promise<void> {
    return this.#unlessFailed(async () => {
      assert.ok(this.#resume);
      this.#times.push(await this.#resume());
    });
  }

  async compare(): Promise<string> {
    if (this.#failure !== null) throw this.#failure.error;
    assert.ok(this.#runs);
    const { calm, disturbed } = this.#runs;
    assert.equal(
      weightsIn(requireSuccess(await disturbed.ended)),
      weightsIn(requireSuccess(await calm.ended)),
    );
    return this.#times.join("; ");
  }

  async #unlessFailed(work: () => Promise<void>): Promise<void> {
    if (this.#failure === null) await work().catch((error: unknown) => (this.#failure = { error }));
  }
}
