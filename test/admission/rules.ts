import type { CAPACITY_RULES, RIGHTS, RULES } from "../../scheduler/admission/rules.ts";
import type { Caller } from "./callers.ts";

/** A job that breaks one rule in the mesh of `scene.ts`. A form that is absent cannot ask for such a job. */
export interface Row {
  readonly job: object;
  /** The refusal has this text. */
  readonly says: RegExp;
  /** The rule holds only for these; by default for all. */
  readonly binds?: readonly Caller["rights"][];
  readonly sbatch?: string;
  readonly batchAi?: object;
  /** The same job results from this update of a job with these properties. */
  readonly update?: { readonly from?: object; readonly to: object };
  /** The ways that have no such job, although their form could describe it. */
  readonly notBy?: RegExp;
  readonly uploadsEnvironment?: true;
}

const CONFINED = ["contributor", "one workspace", "workspace operator"] as const;
const FOREIGN = { says: /only to workspace vision/, binds: ["one workspace", "workspace operator"] } as const;
/** A job whose main component breaks no rule. */
const inSidecar = (own: object, whole: object = {}) => ({
  job: { ...whole, components: { main: {}, side: own } },
  notBy: /array|map|new command|rerun --set/,
});
const MOVED = { from: { pool: "default" }, to: { pool: "strict" } };

export const ROWS: Record<
  keyof (typeof RIGHTS & typeof RULES & typeof CAPACITY_RULES),
  readonly [Row, ...Row[]]
> = {
  role: [{ job: {}, says: /role/, binds: [], sbatch: "", batchAi: {}, update: { to: { name: "other" } } }],
  workspace: [
    { ...FOREIGN, job: { workspace: "speech" }, batchAi: {} },
    {
      ...FOREIGN,
      job: { after: ["afterok:1"] },
      sbatch: "--dependency=afterok:1",
      notBy: /of a sweep|rerun/,
    },
  ],
  storedSecrets: [
    { job: { secrets: { S: { secret: "theirs" } } }, says: /secret theirs belongs to/ },
    { job: { secrets: { S: { secret: "cloud" } } }, says: /provider's key/ },
    { ...inSidecar({ secrets: { S: { secret: "theirs" } } }), says: /secret theirs belongs to/ },
    { ...inSidecar({ secrets: { S: { secret: "cloud" } } }), says: /provider's key/ },
    { job: { export: { url: "s3://models", user: "lab", secret: "cloud" } }, says: /provider's key/ },
  ],
  runAs: [{ job: { runAs: "nobody" }, says: /runAs nobody/, binds: CONFINED }],
  ownRun: [
    {
      job: { resumeFrom: "3", checkpoint: "out" },
      says: /own-jobs-only/,
      binds: ["contributor", "one workspace"],
      notBy: /sweep|trial|rerun|array|map/,
    },
  ],
  inputs: [{ job: { inputsFrom: ["2"] }, says: /runs in place/, notBy: / sweep|trial|requeue/ }],
  resumeArgs: [
    {
      job: { command: "./train; ./evaluate", checkpoint: "out", resumeArgs: "-r" },
      says: /several programs/,
      notBy: /^map|new command|rerun --set/,
    },
  ],
  oneSaver: [
    {
      ...inSidecar({}, { checkpoint: "out", resumeArgs: "-r" }),
      says: /main and side.*GPUMESH_RESUMED:\+-r/,
    },
    { ...inSidecar({}, { savesOnNotice: true }), says: /main and side.*GPUMESH_CHECKPOINT_MARK/ },
    { ...inSidecar({}, { onPreempt: "./save" }), says: /main and side.*SIGTERM/ },
  ],
  separateSaves: [
    { ...inSidecar({}, { checkpoint: "out", shared: false }), says: /saves of component side/ },
  ],
  overwrittenTable: [
    {
      job: { command: "./score >scores.csv", nodes: 2, everyNode: true },
      says: /scores.csv on each node/,
      notBy: /trial|resubmitted|requeue|map|new command|rerun --/,
    },
  ],
  server: [
    { job: { readyTimeout: "1m" }, says: /only with ready/ },
    { ...inSidecar({ env: { PORT: "80" } }), says: /components.side.env/ },
  ],
  deadline: [
    {
      job: { deadline: "2023-11-14T23:00:00Z", time: "48h" },
      says: /deadline/,
      sbatch: "--deadline=now+1hours --time=2-0",
    },
  ],
  limits: [
    {
      job: { pool: "strict", time: "2h" },
      says: /limits.time/,
      sbatch: "--partition=strict --time=120",
      batchAi: { constraints: { maxWallClockTime: "PT2H" } },
      update: { from: { time: "1h" }, to: { time: "2h" } },
    },
    { job: { pool: "strict", time: "3h" }, says: /limits.time/, update: MOVED },
    { ...inSidecar({ pool: "strict" }, { time: "3h" }), says: /limits.time/ },
  ],
  priority: [
    {
      ...inSidecar({ pool: "strict", ready: "port" }, { time: "1h", priority: 100 }),
      says: /limits.priority/,
      binds: CONFINED,
    },
    {
      job: { pool: "strict", time: "1h", priority: 100 },
      says: /limits.priority/,
      binds: CONFINED,
      sbatch: "--partition=strict --nice=-100",
      batchAi: { schedulingPriority: "high" },
      update: { from: { priority: 0 }, to: { priority: "100" } },
    },
    {
      job: { pool: "strict", time: "1h", priority: 200 },
      says: /limits.priority/,
      binds: CONFINED,
      update: MOVED,
    },
  ],
  identity: [
    {
      ...inSidecar(
        { pool: "strict" },
        { time: "1h", volumes: { v: { url: "s3://models", identity: true } } },
      ),
      says: /cloudIdentity/,
    },
    {
      job: { pool: "strict", time: "1h", export: { url: "s3://models", identity: "true" } },
      says: /cloudIdentity/,
    },
    {
      job: { pool: "strict", time: "1h", volumes: { v: { url: "s3://models", identity: true } } },
      says: /cloudIdentity/,
      update: MOVED,
    },
  ],
  secrets: [
    { ...inSidecar({ secrets: { S: { secret: "unset" } } }), says: /components.side.secrets.S/ },
    { job: { secrets: { S: { secret: "unset" } } }, says: /no secret unset/ },
    { job: { export: { url: "s3://models", user: "lab", secret: "unset" } }, says: /no secret unset/ },
  ],
  dataSets: [{ job: { data: [{ name: "unknown", path: "/data" }] }, says: /no data set unknown/ }],
  fileServers: [{ job: { volumes: { v: "fileserver://unknown" } }, says: /no file server unknown/ }],
  exporter: [{ job: { export: { url: "s3://models" } }, says: /rclone/ }],
  copies: [{ job: { outputs: { keep: 4 } }, says: /outputs.keep/ }],
  feasibility: [
    {
      job: { pool: "strict", time: "1h" },
      uploadsEnvironment: true,
      says: /arm64 CPUs/,
      notBy: /resubmitted/,
      update: MOVED,
    },
    {
      job: { pool: "strict", time: "1h", nodes: 2 },
      says: /nodes(: |",")found|nodeCount/,
      sbatch: "--partition=strict --nodes=2",
      batchAi: { nodeCount: 2 },
      update: MOVED,
      notBy: /map/,
    },
    { job: { slotsPerNode: 9 }, says: /slots(: |",")found|slotsPerNode/, sbatch: "--cpus-per-task=9" },
  ],
};
