import { afterAll, assert, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { flagOf } from "../../cli/commands/submit/declare-options.ts";
import { JOB_OPTIONS } from "../../cli/commands/submit/option-table.ts";
import { patched, type Entries } from "../../jobfile/merge-patch.ts";
import { START_NAMES } from "../../jobfile/command/expand-command.ts";
import { nativeJobFile } from "../../jobfile/schema/job-file-schema.ts";
import { PROPERTY_ROWS } from "../../model/job/job-properties.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { Entrances, type Outcome } from "./entrances.ts";
import { FORMS, type Form } from "./forms.ts";

const PLAIN = { name: "train", command: "train" };
const SCRIPT = "#!/bin/sh\ntrain\n";
const formsByProperty: Partial<Record<keyof JobSpec, readonly Form[]>> = FORMS;
const rows = PROPERTY_ROWS.flatMap(([property]) =>
  (formsByProperty[property] ?? []).map((form) => [property, form.file, form] as const),
);

const entrances = new Entrances();
let plainJob: JobSpec;
beforeAll(async () => {
  await entrances.begin();
  plainJob = accepted(await entrances.javaScript(PLAIN));
});
beforeEach(() => {
  entrances.sharesFolder = false;
});
afterAll(() => entrances.end());

const run = (options: readonly string[], command: unknown = "train") =>
  entrances.cli(["run", "-d", "--name=train", ...options, "--", ...[command].flat().map(String)]);
const submit = (options: readonly string[], text = JSON.stringify(PLAIN)) =>
  entrances.cli(["job", "submit", ...options, "-"], text);
const python = (keywords: string) => entrances.python(`mesh.run("train", None, name="train", ${keywords})`);
const toSettings = (file: Entries) =>
  Object.entries(file).map(([name, value]) => `--set=${name}=${JSON.stringify(value)}`);

function accepted(outcome: Outcome): JobSpec {
  if (typeof outcome === "string") assert.fail(outcome);
  return outcome;
}

/** The outcomes of the entrances that make a native job. */
async function* submitEverywhere(form: Form): AsyncGenerator<readonly [entrance: string, Outcome]> {
  const { command, ...properties } = form.file;
  const text = JSON.stringify(patched(PLAIN, form.file));
  const keywords = JSON.stringify({ ...PLAIN, ...form.file, workdir: null });
  const ownToolkit = command === null && { customToolkitSettings: null };
  yield ["job file", await submit([], text)];
  yield ["job submit --set", await submit(toSettings(form.file))];
  if (!START_NAMES.some((name) => name in properties))
    yield ["run --set", await run(toSettings({ ...ownToolkit, ...properties }), command ?? "train")];
  // Python's run has these two with meanings of its own.
  if (!("workdir" in properties || "env" in properties))
    yield ["Python's run", await entrances.python(`mesh.run(**json.loads(${JSON.stringify(keywords)}))`)];
  yield ["Python's submit", await entrances.python(`mesh.submit(${JSON.stringify(text)})`)];
  if (form.python) yield ["Python's own form", await python(form.python)];
  if (form.update) yield ["job update", await entrances.update(PLAIN, form.update.split(" "))];
  if (form.options === undefined) return;
  yield ["run", await run(form.options.split(" "))];
  // The --workdir of job submit names a folder to upload.
  if ("workingDirectory" in properties) return;
  yield ["job submit", await submit(form.options.split(" "))];
}

/** A script has a command, a shape and secrets of its own, so only its other properties can equal a native job's. */
async function* submitScripts(property: keyof JobSpec, { file, sbatch }: Form): AsyncGenerator<Outcome> {
  if (sbatch) yield await entrances.cli(["slurm", "sbatch"], `#!/bin/sh\n#SBATCH ${sbatch}\ntrain\n`);
  else if (!["toolkit", "shape", "alternatives", "sidecars", "secrets"].includes(property))
    yield await submit(toSettings(file), SCRIPT);
}

it.each(rows)("%s is the same through each entrance: %j", async (property, file, form) => {
  const job = accepted(await entrances.javaScript(patched(PLAIN, file) as Entries));
  expect(job[property]).not.toEqual(plainJob[property]);
  for await (const [entrance, outcome] of submitEverywhere(form)) expect.soft(outcome, entrance).toEqual(job);
  for await (const outcome of submitScripts(property, form))
    expect(accepted(outcome)[property], "batch script").toEqual(job[property]);
});

it("the forms use each property of a job file, and each option that gives one", () => {
  const used = new Set(
    rows.flatMap(([, file, { options = "" }]) => [...Object.keys(file), ...options.split(" ")]),
  );
  const options = JOB_OPTIONS.filter(({ property }) => property !== undefined).map(flagOf);
  expect([...Object.keys(nativeJobFile.shape), ...options].filter((name) => !used.has(name))).toEqual([
    "$schema",
  ]);
});

describe("an entrance that lacks a form names the way", () => {
  it.each([
    [
      "gpumesh data put images images",
      () => entrances.javaScript({ ...PLAIN, data: [{ name: "images", path: "images", upload: true }] }),
    ],
    ["--begin 2h", () => entrances.javaScript({ ...PLAIN, begin: "2h" })],
    ["gpumesh job submit looks names up", () => entrances.javaScript({ ...PLAIN, after: ["second"] })],
    ["--launcher ray", () => run(["--set=launcher=ray"])],
    ["Use --set hold=true", () => run(["--hold"])],
    ["a job's number", () => submit(["--checkpoint=out", "--resume-from=first"])],
    ["--upload", () => submit(["--set=workingDirectory=/on/nodes", "--export=s3://bucket/runs"])],
    ["job rerun JOB --set", () => entrances.update(PLAIN, ["--gpus=2"])],
    ["write a job file with components:", () => submit(["--set=components.gen.ready=port"], SCRIPT)],
    ["job submit --export", () => entrances.cli(["slurm", "sbatch", "--export=s3://bucket"], SCRIPT)],
  ])("%s", async (way, act) => {
    expect(await act()).toContain(way);
  });
});

describe.each([
  ["run", run],
  ["a job file", submit],
  ["a batch script", (options: readonly string[]) => submit(options, SCRIPT)],
])("%s", (_, enter) => {
  it("exports with the caller's AWS key", async () => {
    entrances.bench.environment = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "hush" };
    const job = accepted(await enter(["--export=s3://bucket/runs"]));
    expect(job.export?.bucket).toMatchObject({ user: "id", password: { sealed: expect.any(String) } });
  });

  it("leaves a shared folder only to restore another job's checkpoint", async () => {
    entrances.sharesFolder = true;
    expect(accepted(await enter(["--checkpoint=out"])).workingDirectory).not.toBeNull();
    for (const option of ["--resume-from=1", "--set=resumeFrom=1"])
      expect(accepted(await enter(["--checkpoint=out", option])).workingDirectory).toBeNull();
  });

  it("takes --setup-refresh", async () => {
    const job = accepted(await enter(["--set=setup=make", "--setup-refresh"]));
    expect(job.environment).toMatchObject([{ name: "SETUP_REFRESH" }]);
  });
});

it("Python takes a begin time as a delay", async () => {
  const { begin } = accepted(await python("begin=timedelta(days=2)"));
  expect((Number(begin) - Date.now()) / 86_400_000).toBeCloseTo(2, 1);
});

it.each([
  ["--env=OTHER=1", true],
  ["--env=PYTHONPATH=/new", false],
  ["--set=environmentVariables.PYTHONPATH=/new", false],
  ["--set=environmentVariables.PYTHONPATH=null", false],
])("a batch script with %s has its submitter's PYTHONPATH: %s", async (option, isKept) => {
  entrances.bench.environment = { PYTHONPATH: "/old" };
  const { secrets = [] } = accepted(await submit([option], SCRIPT));
  expect(secrets.some(({ name }) => name === "SBATCH_PYTHONPATH")).toBe(isKept);
});
