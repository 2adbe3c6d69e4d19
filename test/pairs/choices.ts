import { BUCKET_ACCESS, IMAGE, type User } from "./site.ts";

/** The same wish as options of `gpumesh run`, and as properties of a job file. */
export type Setting = readonly [options: string, properties: object];

export interface Choice {
  readonly settings?: readonly Setting[];
  /** A file that the program reads, and the text that it must find there. */
  readonly input?: readonly [path: string, text: string];
}

export const COMMAND = "sh train.sh";
const OWN_KEY = `endpoint=${BUCKET_ACCESS.endpoint},user=${BUCKET_ACCESS.user},secret=AWS_SECRET_ACCESS_KEY`;
/** Each row has another `CONTROL`, and a home may be the same for all. */
const WRITE_TO_HOME = "mkdir -p $HOME$CONTROL && cp a $HOME$CONTROL/built";
const TWO_NODES: Setting = ["--nodes 2", { nodes: 2 }];
const SHARED: Setting = ["--shared", { shared: true }];
const SAVES_IN_OUT: Setting = ["--checkpoint out", { checkpoint: "out" }];
const STATE_FILES = "**/state{,-[0-9]}";
const NAMES_ITS_MARK: Setting = [`--checkpoint-mark '${STATE_FILES}'`, { checkpointMark: STATE_FILES }];

/** A row of the table has one value of each factor. Its length is about the product of the two longest lists. */
export const CHOICES = {
  // In the order in which they happen to one mesh: see events.ts.
  event: {
    upgrade: {},
    "restore from a backup": {},
    "requeue without mounts": {},
    drain: {},
    requeue: {},
    crash: { settings: [["--retries 2", { maxRetries: 2 }]] },
    "time limit": {
      settings: [["--time 30s --on-time-limit requeue", { time: "30s", onTimeLimit: "requeue" }]],
    },
    preemption: {},
    "fair preemption": { settings: [NAMES_ITS_MARK] },
    prefetch: {},
    "daemon restart": {},
    "resume from a job": {},
    "CA rotation": {},
    "resume from an export": {},
    "power cut": {},
  },
  nodes: {
    one: {},
    shared: { settings: [TWO_NODES, SHARED] },
    separate: { settings: [TWO_NODES, ["--no-shared", { shared: false }]] },
    elastic: { settings: [["--nodes 1:2", { nodes: "1:2" }], SHARED] },
  },
  launch: {
    "every node": { settings: [["--every-node", { launch: { everyNode: { commandLine: COMMAND } } }]] },
    mpi: { settings: [["--mpi", { customMpiSettings: { commandLine: COMMAND } }]] },
  },
  data: {
    none: {},
    set: { settings: [["--data set", { data: [{ name: "set" }] }]], input: ["$GPUMESH_DATA_set/a", "set"] },
    "set at a path": {
      settings: [["--data set:/var/set", { data: [{ name: "set", path: "/var/set" }] }]],
      input: ["/var/set/a", "set"],
    },
    folder: { settings: [["--data ./images", {}]], input: ["images/a", "folder"] },
  },
  inputs: {
    none: {},
    job: { settings: [["--inputs-from make", { inputsFrom: [1] }]], input: ["made", "made"] },
  },
  volume: {
    none: {},
    bucket: {
      settings: [
        [`--volume v=s3://volume,${OWN_KEY}`, { volumes: { v: { url: "s3://volume", ...BUCKET_ACCESS } } }],
      ],
      input: ["$GPUMESH_JOB_MOUNT_ROOT/v/a", "volume"],
    },
  },
  software: {
    node: {},
    image: { settings: [[`--image ${IMAGE}`, { image: IMAGE }]], input: ["$IMAGE_FILE", "image"] },
    venv: { settings: [["--upload-env", {}]], input: ["$VIRTUAL_ENV/a", "venv"] },
  },
  setup: {
    none: {},
    build: { settings: [["--setup 'cp a built'", { setup: "cp a built" }]], input: ["built", "code"] },
    home: {
      settings: [[`--setup '${WRITE_TO_HOME}'`, { setup: WRITE_TO_HOME }]],
      input: ["$HOME$CONTROL/built", "code"],
    },
  },
  kind: {
    job: {},
    array: { settings: [["--array 4-4", { array: "4-4" }]] },
    sweep: { settings: [["--param lr=1 --metric loss --minimize", {}]] },
  },
  save: {
    out: { settings: [SAVES_IN_OUT] },
    all: { settings: [["--checkpoint .", { checkpoint: "." }]] },
    named: { settings: [SAVES_IN_OUT, NAMES_ITS_MARK] },
    kept: { settings: [SAVES_IN_OUT, ["--set outputs.keep=2", { outputs: { keep: 2 } }]] },
  },
  export: {
    none: {},
    bucket: { settings: [["--export s3://models", { export: { url: "s3://models", ...BUCKET_ACCESS } }]] },
  },
  user: { operator: {}, contributor: {}, token: {} } satisfies Record<User | "token", Choice>,
  pool: { default: {}, rented: { settings: [["--pool rented", { pool: "rented" }]] } },
  // With "pool", the job leaves out each setting that the pool's defaults can give.
  defaults: { none: {}, pool: {} },
} satisfies Record<string, Record<string, Choice>>;

export type Factor = keyof typeof CHOICES;
export type Row = { readonly [F in Factor]: keyof (typeof CHOICES)[F] };

/** The manual says that these are refused. Any other refusal fails its row. */
export const REFUSED_PAIRS: readonly Partial<Row>[] = [
  { software: "venv", setup: "build" },
  { software: "venv", setup: "home" },
];

const NO_MOUNTS = { event: "requeue without mounts" } as const;

/** Nobody can ask for these. */
export const IMPOSSIBLE: readonly Partial<Row>[] = [
  { event: "resume from an export", export: "none" },
  // These need a mount. Rented machines get their daemon from the archive, with all rights.
  { ...NO_MOUNTS, software: "image" },
  { ...NO_MOUNTS, volume: "bucket" },
  { ...NO_MOUNTS, nodes: "shared" },
  { ...NO_MOUNTS, nodes: "elastic" },
  { ...NO_MOUNTS, pool: "rented" },
  // A link at a path of the job's choice is only for the daemon's own account.
  { ...NO_MOUNTS, user: "contributor", data: "set at a path" },
  { ...NO_MOUNTS, user: "token", data: "set at a path" },
  { ...NO_MOUNTS, user: "contributor", software: "venv" },
  // Only the command line makes these uploads, and it takes no token.
  { user: "token", data: "folder" },
  { user: "token", software: "venv" },
];

export function choicesOf(row: Partial<Row>): readonly Choice[] {
  const all: Record<string, Record<string, Choice>> = CHOICES;
  return Object.entries(row).map(([factor, value]) => all[factor]?.[value] as Choice);
}
