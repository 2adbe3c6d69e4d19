// Needs: root, network namespaces, mpi, docker
import { execFileSync, spawn } from "node:child_process";
import { chmodSync, cpSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

type Document = Readonly<Record<string, unknown>>;

const ENTRY_POINT = `#!/bin/sh
[ -z "$END" ] || { echo no licence >&2; exit "$END"; }
echo banner
export PATH=/conda/bin:$PATH STARTED_BY="$(whoami)$KEY" CUDA_VISIBLE_DEVICES=all
exec "$@"
`;

let engine: PrivateEngine;
let mesh: TestMesh;
beforeAll(async () => {
  engine = await PrivateEngine.open();
  const root = join(engine.root, "small");
  const libraries = execFileSync("ldd", ["/bin/bash"], { encoding: "utf8" }).match(/\/\S+/g) ?? [];
  for (const file of ["/bin/bash", ...libraries]) cpSync(realpathSync(file), join(root, file));
  writeFileSync(join(root, "usr/entry.sh"), ENTRY_POINT, { mode: 0o755 });
  writeFileSync(join(root, "bashrc"), "[[ $BASH ]] && export COMPAT=on\n");
  const { stdout } = spawn("tar", ["-C", root, "-c", "."], { stdio: ["ignore", "pipe", "inherit"] });
  await engine.makeImage(
    "ngc",
    stdout,
    'ENV PATH=/bin BASH_ENV=/bashrc\nWORKDIR /usr\nENTRYPOINT ["./entry.sh"]',
  );
  mesh = await TestMesh.start({ daemons: 1, slots: 4 });
  chmodSync(mesh.dir, 0o755);
});
afterAll(async () => {
  await mesh?.stop();
  await engine?.close();
});

/** Returns the job's output. */
async function run(job: Document): Promise<string> {
  const id = await mesh.submit(job);
  await mesh.succeeded(id);
  return mesh.log(id);
}

const untilReason = (id: number, words: string): Promise<void> =>
  mesh.until(async () => (await mesh.client.job(id)).reason.includes(words), `job ${id} to say ${words}`);

describe("a job's image", () => {
  const job = { image: "ngc", runAs: "nobody" };

  it("knows the job's user, and has read BASH_ENV but not run its entry point", async () => {
    const group = execFileSync("id", ["-gn", "nobody"], { encoding: "utf8" }).trim();
    const command = "echo $USER $LOGNAME $(whoami) $(id -Gn) $COMPAT $PATH";
    expect(await run({ ...job, command })).toBe(`nobody nobody nobody ${group} on /bin\n`);
  });

  it("runs its entry point on request, as the job's user, without secrets, and below the job's variables", async () => {
    const command = "echo $STARTED_BY $COMPAT $PATH $CUDA_VISIBLE_DEVICES";
    const own = { environmentVariables: { PATH: "/own:$PATH" }, secrets: { KEY: "hidden-value" } };
    expect(await run({ ...job, ...own, entrypoint: true, command })).toBe("nobody on /own:/conda/bin:/bin\n");
  });

  it.each([
    [3, "entry point ended with exit code 3: no licence"],
    [0, "entry point did not run its arguments"],
  ])("fails the job if its entry point exits early with %i", async (END, words) => {
    const id = await mesh.submit({
      ...job,
      entrypoint: true,
      environmentVariables: { END },
      command: "true",
    });
    await mesh.until(async () => (await mesh.client.job(id)).state === "failed", "the job to fail");
    expect((await mesh.client.job(id)).reason).toContain(words);
  });
});

describe("a pool", () => {
  const setPool = async (document: Document): Promise<void> =>
    expect(await mesh.client.setPool("default", JSON.stringify(document))).toEqual([]);
  afterEach(() => setPool({}));

  it("gives its variables to jobs, whose own come first", async () => {
    await setPool({ env: { PATH: "/opt/mpi/bin:$PATH", A: "pool", B: "pool" } });
    const environmentVariables = { PATH: "/own:$PATH", B: "job" };
    expect(await run({ environmentVariables, command: "echo $USER $A $B $PATH" })).toMatch(
      /^root pool job \/own:\/opt\/mpi\/bin:.*\/usr\/bin/,
    );
  });

  it("runs its prolog and epilog as root around a job, and mounts the prolog's files", async () => {
    const file = join(mesh.dir, "hooks");
    const hook = `echo $GPUMESH_POOL_HOOK $(whoami) $GPUMESH_JOB_USER $OWN >>${file}; chmod 666 ${file}`;
    await setPool({ prolog: hook, epilog: hook, mounts: [`${file}:/plugin:ro`] });
    const job = { image: "small", runAs: "nobody", environmentVariables: { OWN: "leak" } };
    expect(await run({ ...job, command: "(echo job >>/plugin); cat /plugin" })).toBe("prolog root nobody\n");
    expect(readFileSync(file, "utf8")).toBe("prolog root nobody\nepilog root nobody\n");
  });

  it("takes a node out when its prolog fails, however often, without charging the job", async () => {
    await setPool({ prolog: "echo no helper; exit 1" });
    const id = await mesh.submit({ command: "true" });
    for (const code of [1, 2, 3]) {
      await untilReason(id, `ended with ${code}: no helper`);
      await expect
        .poll(() => mesh.client.nodes(), { timeout: 60_000 })
        .toMatchObject([{ state: "unhealthy", reason: expect.stringContaining("no helper") }]);
      await setPool({ prolog: `echo no helper; exit ${(code + 1) % 4}` });
    }
    await mesh.succeeded(id);
  });

  it("lets a container wait for a device that its node lacks", async () => {
    await setPool({ devices: ["/dev/not-there"] });
    const id = await mesh.submit({ image: "small", command: "true" });
    await untilReason(id, "this node lacks /dev/not-there");
    await setPool({});
    await mesh.succeeded(id);
  });
});
