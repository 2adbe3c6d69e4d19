import * as fc from "fast-check";
import { assert, expect, it } from "vitest";
import { PROPERTY_ROWS } from "../model/job/job-properties.ts";
import { componentProperties } from "../model/job/job-spec.ts";
import { formatJobFile } from "../model/job/to-job-file.ts";
import { parseJobFile, parseJobFileInSteps } from "./parse-job-file.ts";
import { nativeJobFile } from "./schema/job-file-schema.ts";
import { atOnce } from "./text/pausable.ts";
import { printJob } from "./print-job.ts";
import { resolve } from "./resolve.ts";

function parse(text: string, poolDefaults = {}) {
  const parsed = atOnce(parseJobFileInSteps(text, () => poolDefaults));
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return resolve(parsed.job);
}

it.each([
  "{command: 'echo \"a: b\" # c', gpus: 0.5, time: 90m, priority: 3, environmentVariables: {V: '3.10'}}",
  "{command: torchrun train.py --lr 1, nodes: 2, gpu: 'A100:4', checkpoint: out, shared: true, onHang: restart}",
  "{command: ls, launcher: ray, resources: {memory: 1GiB, cpus: 2}, nodeLabels: {zone: a}, maxRetries: 1, retryOnExitCodes: [3]}",
  "{command: ls, containerSettings: {imageSourceRegistry: {image: a}, shmSize: 1gb}, outputDirectories: [{id: A, pathPrefix: /o}]}",
  "{nodes: 2, tensorFlowSettings: {pythonScriptFilePath: a.py, workerCount: 2, parameterServerCount: 1}}",
  "{pyTorchSettings: {pythonScriptFilePath: a.py}}",
  "{cntkSettings: {configFilePath: a.cntk}}",
])("the job file that the dashboard shows gives the same job as %s", (text) => {
  expect(parse(formatJobFile(parse(text)))).toEqual(parse(text));
});

const oneOf = (...values: unknown[]) => fc.constantFrom(...values);
const word = fc.constantFrom("a", "default", "true", "null", "007", "1e3");
const text = fc.oneof(
  fc.string({ minLength: 1 }),
  fc.string({ unit: "binary", minLength: 1 }),
  oneOf("a\u00A0b\u0085", "“x”\n"),
);
const line = fc.oneof(
  text,
  oneOf(
    "torchrun t.py",
    "conda run -n e t.py",
    "uv run deepspeed t.py",
    "deepspeed t.py",
    "horovodrun -np 2 python t.py",
    "accelerate launch t.py",
  ),
);
const script = fc.record(
  { pythonScriptFilePath: word, commandLineArgs: text, pythonInterpreterPath: word },
  { requiredKeys: ["pythonScriptFilePath"] },
);
const duration = oneOf("90s", "5m", "PT10M");
const bucket = { url: "s3://bucket/x", user: "id", secret: "KEY" };
const flag = fc.boolean();

const TOOLKITS = {
  command: line,
  customToolkitSettings: fc.record({ commandLine: line }),
  customMpiSettings: fc.record({ commandLine: line, processCount: oneOf(2, 4) }),
  launch: oneOf(
    { everyNode: { commandLine: "ls", processesPerNode: 2 } },
    { torchrun: { script: "t.py" } },
    { accelerate: { script: "t.py", arguments: "-v" } },
  ),
  pyTorchSettings: script,
  horovodSettings: script,
  chainerSettings: script,
  caffe2Settings: script,
  caffeSettings: fc.oneof(script, oneOf({ configFilePath: "a" })),
  cntkSettings: fc.oneof(script, oneOf({ configFilePath: "a" })),
  tensorFlowSettings: oneOf({
    pythonScriptFilePath: "a",
    masterCommandLineArgs: "-m",
    workerCommandLineArgs: "",
  }),
};

const VALUES = {
  $schema: oneOf("job.json"),
  launcher: oneOf("ray", "horovod"),
  nodes: oneOf(2, "1:2"),
  nodeCount: oneOf(1, 2),
  minNodeCount: oneOf(1),
  totalGpus: oneOf(4),
  gpus: oneOf(0, 0.25, 2),
  gpusPerNode: oneOf(0, 1),
  gpu: oneOf("A100", "A100|H100:2", "24GB..80GB", "1g.10gb"),
  gpuIds: oneOf("uuid", "index"),
  slotsPerNode: oneOf(0, 0.5, 4),
  wholeNodes: flag,
  resources: oneOf(
    {},
    { memory: "1.5GiB" },
    { cpus: 0.5, processes: 9, bestEffort: true, allowOomKills: true },
  ),
  time: duration,
  constraints: oneOf({}, { maxWallClockTime: "25h" }),
  name: word,
  workspace: word,
  experiment: word,
  pool: word,
  cluster: oneOf({ id: "/clusters/a" }),
  priority: oneOf(0, -7),
  schedulingPriority: oneOf("normal", "low"),
  nodeLabels: fc.dictionary(word, word),
  nodeNames: oneOf({}, { only: [] }, { only: ["a"], except: ["b"] }),
  sameLabel: word,
  spot: oneOf("only", "prefer", "never"),
  spread: flag,
  alternatives: oneOf([{ pool: "other" }]),
  components: oneOf(
    { gen: { ready: "port", gpus: 1, image: "serve:1", secrets: ["OWN"] }, train: {} },
    { true: { pool: "other", env: { A: "b" } }, b: { command: "torchrun t.py", nodes: 2 } },
  ),
  moveUpAfter: duration,
  hold: flag,
  singleton: flag,
  orderOnly: flag,
  expose: oneOf([], [6006, 8265]),
  ready: oneOf("/health", "port", { command: "test -e up" }),
  readyTimeout: duration,
  begin: oneOf("2030-01-01T08:00+01:00"),
  deadline: oneOf("2031-01-01T00:00:00Z"),
  after: oneOf([], ["3"], ["afterstart:4", "afternotok:5_2"]),
  inputsFrom: oneOf(["3"], ["5_2", "4"]),
  array: oneOf("0-3"),
  image: oneOf("train:1"),
  pull: oneOf("always"),
  entrypoint: flag,
  everyNode: flag,
  mpi: flag,
  processes: oneOf(2),
  slots: oneOf(0.5, 2),
  memory: oneOf("1GiB"),
  nodelist: oneOf(["a"]),
  excludeNodes: oneOf(["b"]),
  retries: oneOf(0, 2),
  env: oneOf({ A: "a" }, ["A=a=b"]),
  workdir: oneOf("/project"),
  containerSettings: oneOf(
    { imageSourceRegistry: { image: "a" }, shmSize: "1gb", pull: "always", entrypoint: true },
    { imageSourceRegistry: { image: "a", credentials: { username: "u", secret: "KEY" } } },
  ),
  setup: text,
  jobPreparation: fc.record({ commandLine: text }),
  environmentVariables: fc.tuple(fc.record({ name: oneOf("V"), value: text, literal: flag })),
  secrets: oneOf([{ name: "TOKEN" }]),
  runAs: word,
  workingDirectory: oneOf("/project"),
  shared: flag,
  sharedWorkingDirectory: flag,
  data: oneOf([{ name: "set" }], [{ name: "set", path: "images", upload: true }]),
  volumes: oneOf({ v: bucket }),
  mountVolumes: oneOf({}),
  inputDirectories: oneOf([{ id: "A", path: "/a" }]),
  outputDirectories: oneOf(
    [{ id: "A", pathPrefix: "/a" }],
    [{ id: "A", pathPrefix: "/a", pathSuffix: "b", createNew: false }],
  ),
  stdOutErrPathPrefix: oneOf("/logs"),
  outputs: oneOf({ keep: 1 }, { keep: 2 }),
  export: oneOf(false, bucket),
  checkpoint: oneOf(
    "out",
    "$GPUMESH_JOB_TEMP/out",
    { path: "out" },
    { path: "out", shared: true },
    { path: "/nfs/out", shared: true, savedBy: "firstNode" },
  ),
  checkpointMark: oneOf("step-*/state.json"),
  checkpointExclude: oneOf([], ["*.tmp"]),
  resumeArgs: text,
  resumeFrom: oneOf(3, bucket),
  maxRetries: oneOf(0, 2),
  maxFailures: oneOf(0, 2),
  retryOnExitCodes: oneOf([], [3]),
  failOnExitCodes: oneOf([], [3]),
  stopGrace: duration,
  onPreempt: text,
  savesOnNotice: flag,
  failFast: flag,
  // For true, a printed job relies on the default that admission gives.
  detectBash: oneOf(false),
  onTimeLimit: oneOf("fail", "requeue"),
  hangAfter: oneOf("never", "3m"),
  onHang: oneOf("report", "restart"),
  onNodeLost: oneOf("restart", "wait"),
  requeue: flag,
  nodeTimeout: oneOf(0, "1m"),
};

it("has values for every property of a job file", () => {
  expect(Object.keys({ ...TOOLKITS, ...VALUES }).toSorted()).toEqual(
    Object.keys(nativeJobFile.shape).toSorted(),
  );
});

function isValid(file: object): boolean {
  const parsed = parseJobFile(JSON.stringify(file));
  return parsed.kind === "job" && parsed.notSupportedYet.length === 0;
}

const oneProperty = (all: Record<string, fc.Arbitrary<unknown>>) =>
  fc.oneof(...Object.entries(all).map(([name, value]) => fc.record({ [name]: value })));

/** A file takes each further property with which it stays valid. */
const anyJobFile = fc
  .tuple(oneProperty(TOOLKITS).filter(isValid), fc.array(oneProperty(VALUES), { maxLength: 60, size: "max" }))
  .map(([toolkit, more]) =>
    more.reduce((file, one) => (isValid({ ...file, ...one }) ? { ...file, ...one } : file), toolkit),
  );

it("any job, printed and parsed again, is the same job but for what the print says that it leaves out", async () => {
  await fc.assert(
    fc.property(anyJobFile, (file) => {
      const spec = parse(JSON.stringify(file));
      const printed = formatJobFile(spec);
      const named = /^# Not shown: (.*)$/m.exec(printed)?.[1]?.split(", ") ?? [];
      const withoutNamed = (whole: typeof spec) => {
        const rest = JSON.parse(JSON.stringify(whole));
        for (const [name, { shown }] of PROPERTY_ROWS)
          if (typeof shown === "object" && named.includes(shown.leftOut)) rest[name] = undefined;
        for (const one of [rest, ...(rest.sidecars ?? [])]) {
          if (named.includes("secrets")) one.secrets = undefined;
          if (named.includes("credentials") && one.container) one.container.login = undefined;
        }
        return rest as object;
      };
      expect(withoutNamed(parse(printed))).toEqual(withoutNamed(spec));
    }),
    { numRuns: 60 },
  );
});

it("job show prints any job as a file that gives the same job", async () => {
  await fc.assert(
    fc.property(anyJobFile, (file) => {
      const spec = parse(JSON.stringify(file));
      expect(parse(printJob(spec))).toEqual(spec);
    }),
    { seed: 1, numRuns: 60 },
  );
});

it.each([
  "command: ls\nnodes: 2:4\nmpi: true\nprocesses: 8\nmoveUpAfter: 1h\nspot: prefer",
  "command: ls\nalternatives: [{gpus: 1, command: torchrun t.py}, {pool: b, memory: 1GB}]",
  "command: ls\ntotalGpus: 8\nsecrets: [A, {name: B, secret: b}]\nvolumes: {a: s3://b/c, d: fileserver://e/f}",
  "command: ls\ncheckpoint: out\nresumeFrom: 3@2\nexport: {url: s3://b/c, user: u, secret: s, every: 2h}",
  "checkpoint: out\nsecrets: [A]\ncomponents: {gen: {command: a, ready: port, image: i, env: {B: b}}, t: {command: b, nodes: 2}}",
])("job show prints all of %j", (file) => {
  expect(parse(printJob(parse(file)))).toEqual(parse(file));
});

it.each(["", "secrets: [A]"])("names a job's stdin in a comment, and not as a secret (%j)", (others) => {
  const spec = parse(`command: bash\n${others}`);
  const printed = printJob({
    ...spec,
    secrets: [...(spec.secrets ?? []), { name: "GPUMESH_STDIN", sealed: "" }],
  });
  expect(parse(printed)).toEqual(spec);
  expect(printed).toMatch(/\n# Not shown: stdin\n$/);
});

it("prints a command as its user wrote it", () => {
  const command = 'command: "python train.py --strategy deepspeed"';
  expect(formatJobFile(parse(command))).toContain(command);
});

it("prints an array's indexes, and the defaults of its pool that a job has declined", () => {
  const poolDefaults = {
    time: "4h",
    priority: "low",
    spread: true,
    export: bucket,
    maxRetries: 3,
    onHang: "restart",
  };
  const declined =
    "time: none, schedulingPriority: normal, spread: false, export: false, maxRetries: 0, onHang: report";
  const spec = parse(`{command: ls, gpus: 1, ${declined}}`, poolDefaults);
  const printed = formatJobFile(spec, { poolDefaults, array: "0-3%2" });
  expect(parse(printed, poolDefaults)).toEqual(spec);
  expect(parseJobFile(printed)).toMatchObject({ job: { array: "0-3%2" } });
});

it("prints each component with the defaults of its own pool that it has declined", () => {
  const defaults: Record<string, Record<string, unknown>> = {
    default: { time: "1h" },
    cpu: { onHang: "fail" },
  };
  const read = (text: string) => {
    const parsed = atOnce(parseJobFileInSteps(text, (pool) => defaults[pool] ?? {}));
    return parsed.kind === "job" ? resolve(parsed.job) : assert.fail(JSON.stringify(parsed));
  };
  const spec = read(
    "{time: none, components: {a: {command: a}, b: {command: b, pool: cpu, onHang: report}}}",
  );
  expect(read(printJob(spec, { poolDefaults: { time: "1h" }, otherDefaults: defaults }))).toEqual(spec);
});

it("the table of properties and the schema agree on what a component has for itself", () => {
  const own = PROPERTY_ROWS.flatMap(([name, row]) => (row.own ? name : []));
  expect(own.toSorted()).toEqual(Object.keys(componentProperties.shape).toSorted());
});

it.each([
  ["gpu: any", { gpu: "a100" }],
  ["wholeNodes: true, gpus: 0", { gpu: "a100" }],
  ["gpus: 0", { gpu: "a100" }],
  ["sharedWorkingDirectory: false", { shared: true }],
  ["sharedWorkingDirectory: true", { shared: true }],
  ["shared: false", { shared: true }],
  ["priority: 0", { priority: "low" }],
  ["schedulingPriority: high", { priority: 5 }],
])("prints a job with %s so that it stays the same under the defaults %j", (own, poolDefaults) => {
  const spec = parse(`{command: ls, nodes: 2, ${own}}`, poolDefaults);
  expect(parse(formatJobFile(spec, { poolDefaults }), poolDefaults)).toEqual(spec);
});
