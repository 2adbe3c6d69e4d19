import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { cliProgram } from "../package/programs.fixture.ts";
import { TestBench } from "./cli.fixture.ts";
import { attempt, job } from "./client/test-mesh.fixture.ts";

const main = fileURLToPath(new URL("./main.ts", import.meta.url));
const root = fileURLToPath(new URL("..", import.meta.url));

function gpumesh(
  words: readonly string[],
  stdin: string,
): { code: number | null; stdout: string; stderr: string } {
  const ran = spawnSync(process.execPath, [cliProgram, ...words], { input: stdin, encoding: "utf8" });
  return { code: ran.status, stdout: ran.stdout, stderr: ran.stderr };
}

describe("the gpumesh program", () => {
  it("validates a job file without a mesh, and prints it normalised", () => {
    const file = "{nodeCount: 2, customMpiSettings: {commandLine: ./train}}";
    const ran = gpumesh(["job", "validate", "-"], file);
    expect(ran).toMatchObject({ code: 0, stderr: "" });
    expect(ran.stdout).toContain("command: ./train\nmpi: true\nprocesses: 2\n");
  });

  it("names every fault of a job file, and exits with 2", () => {
    const ran = gpumesh(["job", "validate", "-f", "-"], "{nodeCount: 0, name: a b, custommpiSettings: {}}");
    expect(ran).toMatchObject({ code: 2, stdout: "" });
    expect(ran.stderr).toMatch(/^nodeCount: found 0; allowed: .*$/m);
    expect(ran.stderr).toMatch(/^name: found "a b"; allowed: .*$/m);
    expect(ran.stderr).toMatch(/^unknown field custommpiSettings; did you mean customMpi/m);
    expect(ran.stderr.trimEnd().split("\n")).toHaveLength(4);
  });

  it("resolves relative paths in the folder where npm was called", () => {
    const folder = mkdtempSync(join(tmpdir(), "it's a $HOME "));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "a job.yaml"), "{name: mine, customToolkitSettings: {commandLine: ls}}");
    const words = ["run", "-s", "--prefix", root, "gpumesh", "--", "job", "validate", "a job.yaml"];
    const ran = spawnSync("npm", words, { cwd: folder, encoding: "utf8" });
    expect(ran).toMatchObject({ status: 0, stdout: expect.stringContaining("name: mine") as string });
  });

  it("cancels the job when SIGTERM ends gpumesh run", async () => {
    const bench = new TestBench();
    await bench.begin();
    onTestFinished(() => bench.end());
    const watchers: ((state: string) => void)[] = [];
    const running = job({ attempts: [attempt()] });
    await bench.serve({
      SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
      GetJob: (_, reply) => reply(null, running),
      WatchJob: (call) => {
        call.write(running);
        watchers.push((state) => {
          call.write(job({ state }));
          call.end();
        });
      },
      ReadLog: (call) => {
        call.write({ offset: 0, data: Buffer.from("x"), end: true });
        call.end();
      },
      CancelJob: (_, reply) => {
        reply(null, {});
        for (const tell of watchers) tell("cancelled");
      },
    });
    const env = { ...process.env, GPUMESH_CONTEXT: bench.folder };
    const run = spawn(process.execPath, [cliProgram, "run", "--", "sleep", "1000"], { env });
    onTestFinished(() => void run.kill("SIGKILL"));
    await once(run.stdout, "data");
    run.kill("SIGTERM");
    expect(await once(run, "exit")).toEqual([130, null]);
  });

  it("loads only the packages that a command needs", () => {
    const trace = `import { registerHooks } from "node:module";
      registerHooks({ load(url, context, next) {
        const [, name] = /\\/node_modules\\/((?:@[^/]+\\/)?[^/]+)/.exec(url) ?? [];
        if (name !== undefined) process.stderr.write("loads " + name + "\\n");
        return next(url, context);
      } });`;
    const hook = `data:text/javascript,${encodeURIComponent(trace)}`;
    const packages = (...words: readonly string[]): ReadonlySet<string> => {
      const options = { input: "{}", encoding: "utf8" } as const;
      const { stderr } = spawnSync(process.execPath, ["--import", hook, main, ...words], options);
      return new Set(stderr.match(/(?<=^loads ).*/gm));
    };
    const parsers = /^unbash$|match$|^brace-expansion$/;
    expect([...packages("--help")].filter((name) => !parsers.test(name))).toEqual(["commander"]);
    expect([...packages("--version")]).toEqual([]);
    expect(packages("job", "validate", "-f", "-")).not.toContain("@grpc/grpc-js");
    expect(packages("status", "--context", "no-such-folder")).toContain("@grpc/grpc-js");
  });
});
