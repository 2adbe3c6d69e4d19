import { cycle } from "../../scheduler/cycle.ts";
import { secrets } from "../../scheduler/cycle.fixture.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import { FORMAT } from "../../model/format.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import { bestTrial } from "../../model/job/trial-ranking.ts";
import { LearningCurve } from "../../model/metrics/learning-curve.ts";
import type { EarlyStopping } from "../../model/metrics/metric.ts";
import { OutputReader } from "../../model/metrics/output-reader.ts";
import { hasColumn, readCsv } from "../../scheduler/simulate/traces/csv.ts";
import { apply } from "../../state/apply.ts";
import { TestCluster, testSpec } from "../../state/testing/cluster.fixture.ts";

const SWEEP = jobId(1);
const NODE = "node";
const metric = { name: "loss", goal: "minimize" } as const;

export interface Replay {
  readonly stepsRun: number;
  readonly winnerRow: number | null;
  /** By row. */
  readonly lastSteps: readonly number[];
}

/** The texts in the columns `loss_1`, `loss_2`, ... of each row. An empty cell is NaN. */
export function readCurves(table: string): readonly (readonly string[])[] {
  const columns = ["loss_1"];
  while (hasColumn(table, `loss_${columns.length + 1}`)) columns.push(`loss_${columns.length + 1}`);
  return readCsv(table, columns).map((row) => columns.map((name) => row.cell(name).text || "nan"));
}

/**
 * Runs a sweep in virtual time, through the reader of output, the scheduler and the state machine. Each step takes one
 * unit of time, reports of one instant arrive in the order of the rows, and a freed place starts the next row at once.
 */
export function replayCurves(
  curves: readonly (readonly string[])[],
  earlyStopping: EarlyStopping,
  atOnce: number,
): Replay {
  const mesh = new SweepMesh(curves.length, earlyStopping, atOnce);
  const trials = curves.map((losses, row) => {
    const curve = new LearningCurve(earlyStopping);
    return { losses, row, curve, reader: new OutputReader(metric, (point) => curve.add(point)) };
  });
  const running = new Map<JobId, (typeof trials)[number]>();
  const waiting = [...trials];
  while (waiting.length + running.size > 0) {
    for (const trial of waiting.splice(0, atOnce - running.size))
      running.set(mesh.startTrial(trial.row), trial);
    for (const [job, { losses, row, curve, reader }] of running) {
      const step = curve.length + 1;
      reader.push(`step=${step} loss=${losses[step - 1]}\n`);
      if (curve.length < step)
        throw new Error(`loss_${step} of row ${row} is no number: ${losses[step - 1]}`);
      const reading = curve.reading();
      if (step === losses.length) mesh.exit(job, NODE);
      else mesh.apply({ kind: "noteRungs", at: mesh.now, job, attempt: 1, reading });
      if (mesh.job(job).state.kind === "running") continue;
      mesh.must(mesh.report(job, NODE, { kind: "stopped", exits: [], reading }));
      running.delete(job);
    }
  }
  const jobs = [...mesh.state.trialsOf(SWEEP).values()];
  const lastSteps = jobs.map(({ reading }) => reading?.last?.step ?? 0);
  return {
    stepsRun: lastSteps.reduce((sum, steps) => sum + steps, 0),
    winnerRow: bestTrial(jobs)?.spec.trial?.index ?? null,
    lastSteps,
  };
}

/** One node and one sweep. */
class SweepMesh extends TestCluster {
  readonly #earlyStopping: EarlyStopping;

  constructor(trials: number, earlyStopping: EarlyStopping, atOnce: number) {
    super();
    this.#earlyStopping = earlyStopping;
    this.register(NODE, { gpus: atOnce, slots: atOnce, format: FORMAT });
    const sweep = { name: "replay", file: "", trials, atOnce, metric, earlyStopping };
    this.must({ kind: "submitSweep", at: this.now, requestId: "replay", submittedBy: "alice", sweep });
  }

  /** Without the checks of the whole state, which would take quadratic time. */
  override apply(command: Command): ApplyResult {
    return apply(this.state, command, this.log.push(command));
  }

  startTrial(index: number): JobId {
    const trial = { sweep: SWEEP, index, parameters: {}, metric, earlyStopping: this.#earlyStopping };
    this.must({ kind: "submitTrial", at: this.now, spec: testSpec({ trial }) });
    const job = jobId(this.state.newestJob);
    for (const command of cycle(this.state, this.now, secrets())) this.must(command);
    this.prepare(job);
    this.start(job);
    return job;
  }
}
