import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { COUNTERPARTS, type Counterpart } from "../jobfile/advice/counterparts.ts";
import {
  findCounterparts,
  formatField,
  listEntries,
  splitField,
} from "../jobfile/advice/find-counterparts.ts";
import { parseJobFile } from "../jobfile/parse-job-file.ts";
import { parsePoolFile } from "../jobfile/pool-file.ts";
import { nativeJobFile } from "../jobfile/schema/job-file-schema.ts";
import { mergeSettings } from "../jobfile/settings.ts";
import { readDocument } from "../jobfile/text/read-document.ts";
import { TestBench } from "./cli.fixture.ts";
import { node } from "./client/test-mesh.fixture.ts";
import { JOB_OPTIONS } from "./commands/submit/option-table.ts";
import { attributeOf } from "./commands/submit/declare-options.ts";
import { addGlobalOptions } from "./program.ts";
import { addVerbs } from "./verbs.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const program = new Command("gpumesh").enablePositionalOptions().version("0");
await addVerbs(program, (command) => void addGlobalOptions(command), "");

/** The command with which the words begin. */
function findCommand(words: readonly string[], from = program): Command | undefined {
  const below = from.commands.find((one) => one.name() === words[0]);
  if (below !== undefined) return findCommand(words.slice(1), below);
  return /^[a-z]/.test(words[0] ?? "") && from.registeredArguments.length === 0 ? undefined : from;
}

function takes(line: string): boolean {
  const words = line.replace(/ -- .*|'.*'/, "").split(" ");
  const flags = findCommand(words)?.options.flatMap(({ long, short }) => [long, short]);
  return flags !== undefined && words.every((word) => !word.startsWith("-") || flags.includes(word));
}

async function refusal(line: string): Promise<string> {
  const { exitCode, stderr } = await bench.run(line.split(" "));
  expect(exitCode, `${line}: ${stderr}`).toBe(2);
  return stderr;
}

function validate(file: object) {
  const path = join(bench.folder, "file.yaml");
  writeFileSync(path, JSON.stringify(file));
  return bench.run(["job", "validate", path]);
}

/** One of these stands in each advice that comes from the row. */
function expectWay(text: string, { option, field, command, note }: Counterpart, typed: string): void {
  const ways = [option, command, field && splitField(field)[0][0], note].flatMap((way) => way ?? []);
  const advice = text.replace(/^.*?(?:;|\n)/s, "").toLowerCase();
  expect
    .soft(
      ways.some((way) => advice.includes(way.toLowerCase())),
      `${typed}: ${text}`,
    )
    .toBe(true);
}

const OPTION_PLACES = ["job update", "job list", "job logs", "job cancel"] as const;
const SWEEP = { name: "s", parameters: { A: { values: [1] } }, job: { command: "ls" } };

describe("the table leads only to", () => {
  it("commands and options that exist", () => {
    const lines = Object.entries(COUNTERPARTS).flatMap(([place, rows]) =>
      rows.flatMap(({ option, command, note = "" }) => [
        ...(option === undefined ? [] : [`${place} ${option}`]),
        ...(command === undefined ? [] : [command]),
        ...(note.match(/(?<=gpumesh )[a-z-]+(?: (?!from|lets)[a-z]+)?/g) ?? []),
      ]),
    );
    const exists = (line: string) =>
      line.startsWith("job -")
        ? ["run", "job submit"].some((one) => takes(one + line.slice(3)))
        : takes(line);
    expect(lines.filter((line) => !exists(line))).toEqual([]);
    expect(["job sumbit", "run --cpus 1", "submit"].filter(exists)).toEqual([]);
  });

  it.each([
    [
      "job",
      (field: string) => ({
        command: "ls",
        mpi: field.startsWith("processes"),
        ...(field.startsWith("containerS") && { image: "i" }),
        ...(field.startsWith("components") && { components: { gen: { ready: "port" } } }),
      }),
    ],
    ["pool", () => ({ constrainGpus: true })],
    [
      "sweep",
      (field: string) => ({
        ...SWEEP,
        search: "random",
        trials: 1,
        ...(field.startsWith("early") && { metric: { name: "a", goal: "minimize" } }),
      }),
    ],
  ] as const)("valid fields of a %s file", async (kind, base) => {
    for (const field of COUNTERPARTS[kind].flatMap((row) => row.field ?? [])) {
      const ran = await validate(mergeSettings(base(field), [field]));
      expect.soft(ran.exitCode, `${field}: ${ran.stderr}`).toBe(0);
      expect
        .soft(readDocument(formatField(field)), field)
        .toMatchObject({ value: mergeSettings({}, [field]) });
    }
  });
});

describe("each name in the table works, or leads to its row:", () => {
  it.each([
    ["run", "job"],
    ["job submit", "job"],
    ...OPTION_PLACES.map((one) => [one, one] as const),
  ] as const)("as an option of %s", async (command, place) => {
    for (const { word, row } of listEntries(COUNTERPARTS[place])) {
      const flag = word.startsWith("-") ? word : `--${word}`;
      if (takes(`${command} ${flag}`) || ["-o", "--output", "--timeout"].includes(flag)) continue;
      expectWay(await refusal(`${command} ${flag} 1`), row, flag);
    }
  });

  it("as a field of a job file", () => {
    for (const { name, row } of listEntries(COUNTERPARTS.job).filter(({ word }) => !/^-\w+$/.test(word))) {
      const path = name.replace(/^--/, "");
      const parsed = parseJobFile(JSON.stringify(mergeSettings({ command: "ls" }, [`${path}=1`])));
      const [fault] = parsed.kind === "faults" ? parsed.faults : [];
      if (fault?.found.startsWith("an unknown")) expectWay(`${path}; ${fault.allowed}`, row, path);
    }
  });

  it("as a field of a pool file or a sweep file", async () => {
    for (const { word, row } of listEntries(COUNTERPARTS.pool))
      expectWay(JSON.stringify(parsePoolFile(`${word}: 1`)).replace('"allowed"', ";"), row, word);
    for (const { word, row } of listEntries(COUNTERPARTS.sweep))
      expectWay((await validate({ ...SWEEP, [word]: 1 })).stderr, row, word);
  });

  it.each(["", "job "])("as a command after 'gpumesh %s'", async (group) => {
    for (const { word } of listEntries(COUNTERPARTS.commands).filter((one) => !takes(group + one.word))) {
      const row = findCounterparts("commands", word)[0]?.row ?? {};
      const text = await refusal(group + word);
      if (!text.includes(`Did you mean gpumesh job ${word}?`)) expectWay(text, row, word);
    }
  });
});

it("a job file takes the name of each option of run that gives a property, or its plural", () => {
  const names = JOB_OPTIONS.filter(({ property }) => property !== undefined).map(attributeOf);
  const isTaken = (name: string): boolean => name in nativeJobFile.shape || `${name}s` in nativeJobFile.shape;
  // The values of an env file must stay out of job files, and `keep` is inside `outputs`.
  expect(names.filter((name) => !isTaken(name))).toEqual(["envFile", "keep"]);
});

it.each([
  ["run --cpus 4 ls", "Use --slots 8"],
  ["run --cpus=4 ls", "Use --slots 8"],
  ["run -N2 ls", "Use --nodes 2"],
  ["run -t 1 ls", /-t of Slurm: Use --time.*\n.*-t of SkyPilot: Use --pool/],
  ["run --max-retries 2 ls", "Did you mean --retries?"],
  ["run --stop-grace 1m ls", "use --set stopGrace=VALUE"],
  ["run --gpsu 1 ls", "Did you mean --gpus?"],
  ["run --checkpoint-ex a ls", "Did you mean --checkpoint-exclude?"],
  ["run --gpus A100:8 ls", "Use --gpu A100:4"],
  ["run --set stopGrace --secret A=hush ls", "--secret takes only a variable's name"],
  ["run -o out.log ls", "gpumesh job logs"],
  ["shell --array 0-3", "use gpumesh run"],
  ["job update 12 TimeLimit=2:00:00", "Use --time +2h"],
  ["job update 12 --colour red", "job rerun JOB --set"],
  ["job rerun 12 --stop-grace 1m", "use --set stopGrace=VALUE"],
  ["job rerun 12 --secret A", "a rerun cannot change that"],
  ["job submit job.yaml -d", "Leave out -d"],
  ["node list --json", "--output json"],
  ["submit job.yaml", "Did you mean gpumesh job submit?"],
  ["drain a", "gpumesh node drain or gpumesh pool drain?"],
  ["nodes", "Did you mean gpumesh node?"],
  ["job run ls", "Use gpumesh run -- COMMAND"],
  ["node cordon a", "Did you mean gpumesh node drain?"],
  ["pool rm a", "Did you mean gpumesh pool delete?"],
  ["secret create a", "Did you mean gpumesh secret set?"],
  ["sweep cancel 1", "Did you mean gpumesh sweep stop?"],
  ["data frobnicate", "Its commands are put, list, remove"],
  ["status 12", "gpumesh job show 12"],
])("%s is told: %s", async (line, advice) => {
  expect(await refusal(line)).toMatch(advice);
});

it.each(["run --tpus 1 ls", "run --mode a ls", "pool create a --tpus 1", "hop", "edits"])(
  "%s gets no other word that is spelt alike",
  async (line) => {
    expect(await refusal(line)).not.toMatch(/did you mean/i);
  },
);

it.each([
  [{ command: "ls", resources: { gpus: 1 } }, "did you mean gpus at the top level?"],
  [
    { command: "ls", resources: { accelerators: "A100" } },
    "did you mean gpu at the top level, as in gpu: A100:4?",
  ],
  [{ command: "ls", "on-hang": "fail" }, "did you mean onHang?"],
  [{ command: "ls", maxNodeCount: 2 }, "allowed: one of the properties"],
  [{ command: "ls", totalCpus: 2 }, "allowed: one of the properties"],
  [{ command: "ls", upload: true }, "workdir: ."],
  [{ command: "ls", schedule: {} }, "unknown field schedule; call gpumesh job submit from cron"],
  [{ constrainGpus: true, time: "1h" }, "did you mean defaults.time or limits.time?"],
  [{ constrainGpus: true, defaults: { retry: 1 } }, "did you mean retries?"],
  [{ constrainGpus: true, defaults: { cpus: 1 } }, "did you mean slots?"],
  [{ ...SWEEP, gpus: 1 }, "did you mean job.gpus?"],
  [{ ...SWEEP, parameters: { A: { min: 1, end: 2 } } }, "did you mean start?"],
])("the file %j is told: %s", async (file, advice) => {
  expect((await validate(file)).stderr).toContain(advice);
});

it("run takes no job file for a program", async () => {
  const path = join(bench.folder, "job.yaml");
  writeFileSync(path, "command: ls");
  expect(await refusal(`run --gpus 1 ${path}`)).toContain(`gpumesh job submit ${path}`);
});

it("a mistyped name in --exclude-nodes, which would exclude nothing, gets a warning", async () => {
  await bench.serve({
    ListNodes: (_, reply) => reply(null, { nodes: [node({ name: "gpu-12" })] }),
    SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
  });
  const exclude = async (name: string) =>
    (await bench.run(["run", "-d", "--exclude-nodes", name, "true"])).stderr;
  expect(await exclude("gpu-21")).toContain(
    "warning: --exclude-nodes: there is no node gpu-21; did you mean gpu-12?",
  );
  expect(await exclude("gpu-12")).not.toContain("warning");
});

it("job submit looks for a file's relative workdir on this machine", async () => {
  await bench.serve({});
  const ran = await bench.run(["job", "submit", "-"], "command: ls\nworkdir: no-such-folder");
  expect(ran.stderr).toMatch(/there is no folder \/.*no-such-folder/);
});
