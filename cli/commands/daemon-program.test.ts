import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cliProgram } from "../../package/programs.fixture.ts";
import { daemonArguments, runDaemonProgram } from "./daemon-program.ts";

describe("the daemon's commands", () => {
  it("are passed on with unchanged arguments", () => {
    expect(daemonArguments(["init", "--advertise", "10.0.0.1", "--output", "x"])).toEqual([
      "init",
      "--advertise",
      "10.0.0.1",
      "--output",
      "x",
    ]);
    expect(daemonArguments(["join", "TOKEN", "--help"])).toEqual(["join", "TOKEN", "--help"]);
    expect(daemonArguments(["up", "--dev", "3"])).toEqual(["up", "--dev", "3"]);
  });

  it.each([[[]], [["status"]], [["job", "init"]], [["toString"]]])("are not %j", (argv) => {
    expect(daemonArguments(argv)).toBeNull();
  });
});

it.each([
  [["up"], "gpumesh up"],
  [["init"], "gpumesh init"],
  [["mesh", "recover"], "gpumesh mesh recover"],
])("the help of %j names the command that was typed", (words, name) => {
  const { stdout } = spawnSync(process.execPath, [cliProgram, ...words, "--help"], { encoding: "utf8" });
  expect(stdout).toContain(`Usage: ${name} [options]\n`);
});

it("say how to type them if other options come first", () => {
  const words = [cliProgram, "--output", "json", "mesh", "recover"];
  const { stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  expect(stderr).toContain('"recover" takes no options before it: gpumesh mesh recover ...');
});

describe("the daemon's program", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "gpumesh-program-"));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it("gets the arguments, and its exit code is returned", async () => {
    const script = join(folder, "program.mjs");
    const seen = join(folder, "seen.json");
    const source = `import { writeFileSync } from "node:fs";
      writeFileSync(${JSON.stringify(seen)}, JSON.stringify(process.argv.slice(2)));
      process.exit(7);`;
    writeFileSync(script, source);
    expect(await runDaemonProgram(["dev", "--dev", "3"], script)).toBe(7);
    expect(JSON.parse(readFileSync(seen, "utf8"))).toEqual(["dev", "--dev", "3"]);
  });

  it("gives 128 plus the signal's number if a signal kills it", async () => {
    const script = join(folder, "killed.mjs");
    writeFileSync(script, `process.kill(process.pid, "SIGKILL"); setInterval(() => {}, 1000);`);
    expect(await runDaemonProgram([], script)).toBe(137);
  });
});
