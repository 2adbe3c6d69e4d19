import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { parseJobFile } from "../../../../jobfile/parse-job-file.ts";
import type { Cli } from "../../../cli.ts";
import type { CommonFlags } from "../common-options.ts";
import { withOptions } from "../over-file.ts";
import { readEnvFiles } from "./env-files.ts";

async function submit(file: string, envFile: string, typed: Pick<CommonFlags, "set"> = {}) {
  const cli = { cwd: "/", environment: {}, stdin: Readable.from([Buffer.from(envFile)]) } as unknown as Cli;
  const [, flags] = await readEnvFiles(cli, { ...typed, envFile: ["-"] });
  const notes: string[] = [];
  const text = await withOptions(`command: ls\n${file}`, flags, (line) => notes.push(line));
  return { parsed: parseJobFile(text), notes };
}

it.each([
  ['env: {A: "", B: 1, C: 2}', "A=x\nB=y", [], "env: {C: 2}\nsecrets: [A, B]"],
  ["env: [A=1]", "A=", [], 'env: {A: ""}'],
  ["secrets: {A: {secret: other}, B: old}", "A=x\nB=y", [], "secrets: [A, B]"],
  ["env: {A: 1}", "A=x\nB=y", ["env.A=2"], "env: {A: 2}\nsecrets: [B]"],
  ["env: {A: 1}", "A=x\nB=y", ["environmentVariables.A=null"], "secrets: [B]"],
  [`env: {A: "parameters['A']", B: $PARAM_B}`, "A=x\nB=", [], `env: {A: "parameters['A']", B: $PARAM_B}`],
])("%j with the env file %j and the settings %j is %j", async (file, envFile, set, meant) => {
  const expected = parseJobFile(`command: ls\n${meant}`);
  if (expected.kind !== "job") throw new Error("the expected file has faults");
  const { env = [], secrets = [] } = expected.job;
  const { parsed } = await submit(file, envFile, { set });
  const found = parsed.kind === "job" && [parsed.job.env ?? [], parsed.job.secrets ?? []];
  expect(found).toEqual([env, secrets]);
});

it("one line names the job file's variables that lose a value", async () => {
  const file = 'env: {EMPTY: "", LR: 0.1, SET: 1, KEPT: 1}\nsecrets: {OPEN: null, KEY: hush, BLANKED: null}';
  const { notes } = await submit(file, "EMPTY=a\nLR=b\nSET=c\nOPEN=d\nKEY=e\nBLANKED=\nNEW=f", {
    set: ["env.SET=2"],
  });
  expect(notes).toEqual(["--env-file replaces the job file's LR, KEY, BLANKED"]);
  expect((await submit('env: {A: ""}', "A=x")).notes).toEqual([]);
});

it("a variable that --env takes from the shell is a secret, whatever an env file says", async () => {
  const environment = { TOKEN: "a${b}", EMPTY: "" };
  const cli = { cwd: "/", environment, stdin: Readable.from([Buffer.from("TOKEN=old")]) } as unknown as Cli;
  const [{ envFiles }, flags] = await readEnvFiles(cli, { env: ["TOKEN", "EMPTY", "A=1"], envFile: ["-"] });
  expect(flags).toMatchObject({ env: ["EMPTY=", "A=1"], secret: ["TOKEN"], fromEnvFiles: [] });
  expect(envFiles?.values.get("TOKEN")?.template).toEqual(["a${b}"]);
});

it("names the limit on variables, in an env file and in a job file", async () => {
  const names = Array.from({ length: 1_500 }, (_, nth) => `V${nth}`);
  await expect(submit("", names.map((name) => `${name}=x`).join("\n"))).rejects.toThrow(
    /^--env-file: too many variables \(1500\).* at most 1000;/,
  );
  expect(parseJobFile(`command: ls\nsecrets: [${names.join()}]`)).toMatchObject({
    faults: [{ path: "secrets", allowed: "a list of at most 1000 entries" }],
  });
});
