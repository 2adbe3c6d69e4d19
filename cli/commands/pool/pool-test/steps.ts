import { errorMessage } from "../../../../runtime/errors.ts";
import { pairProblems, pairRounds, retestRounds } from "./pairs.ts";
import { BACKENDS, countNodes, type Backend, type Measurement, type Problem, type Report } from "./report.ts";
import { allReduce, checkGpu, findSoftware, listVisibleGpus, type Session, type Worker } from "./worker.ts";

/** Software, GPUs, all-reduce within nodes, six rounds of pairs, a try over TCP, all nodes, and a pause. */
export const STEPS_MAX = 12;
const WITHOUT_RDMA = "NCCL_IB_DISABLE=1 NCCL_IBEXT_DISABLE=1";
export const PAUSE_SECONDS = 20;

export interface TestRun extends Session {
  readonly report: Report;
  readonly progress: (message: string) => void;
}

/** Fills the report. A node that fails a step is left out of the later ones. Rejects if the signal is aborted. */
export async function runSteps(
  run: TestRun,
  parts: readonly Omit<Worker, "software">[],
  { backend: wanted, full }: { readonly backend?: Backend; readonly full?: true } = {},
): Promise<void> {
  const { report } = run;
  const found = await softwareStep(run, parts);
  const computing = await gpuStep(run, found);
  if (computing.length === 0) return;
  const backend = wanted ?? chooseBackend(report, computing);
  report.backend = backend;
  for (const worker of computing) {
    const message = whyUnable(worker, backend);
    if (message !== null) report.problems.push({ nodes: [worker.node], step: "software", message });
  }
  await networkSteps(run, backend, sound(report, computing));
  if (full) await pauseStep(run, backend, sound(report, computing));
  const usesSockets = report.allReduce.some(
    (one) => one.kind === "measured" && one.transports.includes("NET/Socket"),
  );
  if (usesSockets && computing.every(({ software }) => software.rdma === true))
    report.notes.push(
      "NCCL uses TCP although the nodes have RDMA ports. To see why in NCCL's log, add --report FILE",
    );
}

/** Does all work of a step at once. The results of an aborted step say nothing about the nodes, and are dropped. */
async function step<Item, Result>(
  run: TestRun,
  title: string,
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<readonly Result[]> {
  if (items.length > 0) run.progress(title);
  const results = await Promise.all(items.map(work));
  run.signal.throwIfAborted();
  return results;
}

async function softwareStep(
  run: TestRun,
  parts: readonly Omit<Worker, "software">[],
): Promise<readonly Worker[]> {
  const workers = await step(run, "Looking for PyTorch", parts, (part) =>
    findSoftware(run, part.node).then(
      (software) => ({ ...part, software, error: null }),
      (error: unknown) => ({ ...part, software: {}, error: errorMessage(error) }),
    ),
  );
  for (const { node, software, error } of workers) {
    run.report.tested.push({ node, software });
    if (error !== null) run.report.problems.push({ nodes: [node], step: "software", message: error });
  }
  return sound(run.report, workers);
}

async function gpuStep(run: TestRun, workers: readonly Worker[]): Promise<readonly Worker[]> {
  const gpus = workers.flatMap((worker) => worker.gpus.map((uuid) => ({ worker, uuid })));
  for (const check of await step(run, "Checking each GPU", gpus, ({ worker, uuid }) =>
    checkGpu(run, worker, uuid),
  )) {
    run.report.gpus.push(check);
    if (check.error !== null)
      run.report.problems.push({
        nodes: [check.node],
        step: "gpu",
        message: `${check.uuid}: ${check.error}`,
      });
  }
  return sound(run.report, workers);
}

async function networkSteps(run: TestRun, backend: Backend, workers: readonly Worker[]): Promise<void> {
  const { report } = run;
  const byName = new Map(workers.map((worker) => [worker.node, worker]));
  const remaining = (): readonly string[] => sound(report, workers).map(({ node }) => node);
  const measure = async (
    title: string,
    groups: readonly (readonly string[])[],
  ): Promise<readonly Measurement[]> => {
    const results = await step(run, `All-reduce ${title}`, groups, (names) =>
      allReduce(
        run,
        backend,
        names.flatMap((name) => byName.get(name) ?? []),
      ),
    );
    report.allReduce.push(...results);
    return results;
  };

  const multiGpu = workers.filter(({ gpus }) => backend === "nccl" && gpus.length > 1);
  for (const one of await measure(
    "within each node",
    multiGpu.map(({ node }) => [node]),
  ))
    if (one.kind === "failed")
      report.problems.push({ nodes: one.nodes, step: "all-reduce", message: one.error });

  const names = remaining();
  if (names.length === 1) report.notes.push("the network was not tested: the test needs two nodes");
  if (names.length === 2) report.notes.push("finding a slow node needs at least three nodes");
  const pairs: Measurement[] = [];
  const rounds = pairRounds(names);
  for (const [nth, round] of rounds.entries())
    pairs.push(...(await measure(`between pairs, round ${nth + 1} of ${rounds.length}`, round)));
  for (const round of retestRounds(pairs))
    pairs.push(...(await measure("again for nodes that were slow or failed", round)));
  // Nodes of one machine have no links: their speeds differ only by its load.
  const isOneMachine = workers.every(({ software }) => /^(?:127\.|::1$)/.test(software.host ?? ""));
  report.problems.push(...pairProblems(pairs).filter((one) => !isOneMachine || one.step !== "bandwidth"));

  const broken = pairs.find(({ kind }) => kind === "failed")?.nodes.flatMap((name) => byName.get(name) ?? []);
  if (backend === "nccl" && broken?.some(({ software }) => software.rdma)) {
    const [retried] = await step(run, "All-reduce again, over TCP", [broken], (pair) =>
      allReduce(run, backend, pair, { variables: WITHOUT_RDMA }),
    );
    if (retried?.kind === "measured")
      report.notes.push(
        `${retried.nodes.join(" and ")} work without RDMA. Until RDMA is repaired, set ${WITHOUT_RDMA} in the pool file's env`,
      );
  }

  const all = remaining();
  for (const one of await measure(`over ${countNodes(all.length)}`, all.length > 2 ? [all] : []))
    if (one.kind === "failed") report.problems.push({ nodes: [], step: "all-reduce", message: one.error });
}

async function pauseStep(run: TestRun, backend: Backend, workers: readonly Worker[]): Promise<void> {
  const { notes, problems, confirmed } = run.report;
  const hasPeers = workers.length > 1 || (backend === "nccl" && workers.some(({ gpus }) => gpus.length > 1));
  if (backend === "tcp" || !hasPeers)
    return void notes.push("pausing a rank was not tested: the test needs PyTorch and two ranks");
  const longer = { ...run, stepMsMax: run.stepMsMax + PAUSE_SECONDS * 1_000 };
  const [result] = await step(run, `All-reduce with a pause of ${PAUSE_SECONDS} s`, [workers], (all) =>
    allReduce(longer, backend, all, { pauseSeconds: PAUSE_SECONDS }),
  );
  if (result?.kind === "failed") problems.push({ nodes: [], step: "pause", message: result.error });
  else confirmed.push(`${backend} continues after a rank was stopped for ${PAUSE_SECONDS} s`);
}

/** In a job with one GPU of each node: CUDA must show exactly that one, even if a program drops the variable. */
export async function checkIsolation(
  run: TestRun,
  parts: readonly Omit<Worker, "software">[],
  gpuIds: string,
): Promise<void> {
  const { problems, confirmed } = run.report;
  const found = await step(
    run,
    `Checking which GPUs a job sees, with GPUs selected by ${gpuIds}`,
    parts,
    async (part): Promise<readonly Problem[]> => {
      try {
        const worker = { ...part, software: await findSoftware(run, part.node) };
        if (worker.software.python === undefined) throw new Error("the check needs Python");
        for (const [prefix, how] of [
          ["", `by ${gpuIds}`],
          ["env -u CUDA_VISIBLE_DEVICES", "without CUDA_VISIBLE_DEVICES"],
        ]) {
          const seen = (await listVisibleGpus(run, worker, prefix)).join(", ");
          if (seen !== part.gpus.join(", "))
            throw new Error(`a job with ${part.gpus.join(", ")} sees ${seen || "no GPU"} ${how}`);
        }
        return [];
      } catch (error) {
        return [{ nodes: [part.node], step: "isolation", message: errorMessage(error) }];
      }
    },
  );
  problems.push(...found.flat());
  if (found.flat().length === 0) confirmed.push(`a job sees exactly its own GPU, selected by ${gpuIds}`);
}

/** The workers that have failed no step. A slow one goes on, to show its effect on the whole pool. */
function sound({ problems }: Report, workers: readonly Worker[]): readonly Worker[] {
  const failed = new Set(problems.flatMap((one) => (one.step === "bandwidth" ? [] : one.nodes)));
  return workers.filter(({ node }) => !failed.has(node));
}

function chooseBackend({ notes }: Report, workers: readonly Worker[]): Backend {
  const backend = BACKENDS.find((one) => workers.every((worker) => whyUnable(worker, one) === null)) ?? "tcp";
  const best = workers.some(({ gpus }) => gpus.length > 0) ? "nccl" : "gloo";
  for (const [why, group] of Map.groupBy(workers, (worker) => whyUnable(worker, best))) {
    const where = group.length === workers.length ? "all nodes" : group.map(({ node }) => node).join(", ");
    if (why !== null) notes.push(`${best} was not tested. On ${where}: ${why}`);
  }
  return backend;
}

function whyUnable({ gpus, software }: Worker, backend: Backend): string | null {
  const advice = "activate an environment that has it, or name an image with --image";
  if (backend === "tcp")
    return software.nodeJs === undefined
      ? "the job cannot run gpumesh's bundled Node.js, which containers never have; use an image or environment with PyTorch"
      : null;
  if (software.torch === undefined) return `no PyTorch; ${advice}`;
  if (backend === "gloo") return null;
  if (gpus.length === 0) return "no GPU";
  return software.nccl === true ? null : `PyTorch lacks NCCL; ${advice}`;
}
