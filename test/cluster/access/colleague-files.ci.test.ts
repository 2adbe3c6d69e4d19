// Needs: root
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { contextOf } from "./job-access-suite.ts";

const VALUE = "made-up-1234567890";
const RUN = "gpumesh run --gpus 0 --upload";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 2, beforeStart: makeInstalledLike });
  for (const user of ["ann", "bob"]) {
    const { token } = await mesh.client.setPerson(user, { role: "contributor", login: true });
    await type(user, ".", `gpumesh login ${token}`);
  }
});
afterAll(() => mesh?.stop());

/** Runs a line in a folder of the user's home. */
async function type(user: string, folder: string, line: string): Promise<string> {
  const cwd = join(mesh.dir, user, folder);
  mkdirSync(cwd, { recursive: true });
  const env = {
    PATH: process.env["PATH"],
    HOME: join(mesh.dir, user),
    GPUMESH_CONTEXT: contextOf(mesh, user),
  };
  const script = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; set -e; touch main.py; ${line}`;
  return (await promisify(execFile)("bash", ["-c", script], { cwd, env })).stdout.trim();
}

async function finish(folder: string, line: string): Promise<number> {
  const job = Number(await type("ann", folder, line));
  await mesh.succeeded(job);
  return job;
}

it("a colleague's files are inputs only if none holds a credential", async () => {
  const train = (command: string) =>
    finish(
      "train",
      `HF_TOKEN=${VALUE} ${RUN} -d --secret HF_TOKEN --checkpoint out -- 'mkdir out; ${command} >out/args'`,
    );
  const [clean, leaking] = [await train("echo weights"), await train("echo $HF_TOKEN")];
  const read = (user: string, job: number) =>
    type(user, "read", `${RUN} --inputs-from ${job} -- cat out/args`);
  await expect(read("bob", leaking)).rejects.toThrow(`out/args of job ${leaking} holds a secret`);
  expect(await read("bob", clean)).toBe("weights");
  expect(await read("ann", leaking)).toBe(VALUE);
  const readFolder = `${RUN} --data job://${leaking}/out:in -- cat in/args`;
  await expect(type("bob", "read", readFolder)).rejects.toThrow(
    "holds a secret, and only ann gets that file",
  );
  await expect(type("ann", ".", `gpumesh data put args --from-job ${leaking} out`)).rejects.toThrow(
    "holds a secret",
  );
  const reader = await finish("read", readFolder.replace(RUN, `${RUN} -d`));
  expect(await type("bob", ".", `gpumesh job logs ${reader}`)).toBe("*".repeat(VALUE.length));
  await expect(type("bob", ".", `gpumesh job rerun ${reader}`)).rejects.toThrow("may hold secrets of ann");
  const follower = await finish("read", `${RUN} -d --inputs-from ${leaking} -- cat out/args`);
  expect(await type("bob", ".", `gpumesh job logs ${follower}`)).toBe("*".repeat(VALUE.length));
  await expect(type("bob", "read", `${RUN} --resume-from ${leaking} -- true`)).rejects.toThrow(
    "secrets of ann",
  );
}, 300_000);

it("an uploaded file stays private when the job changes only its mode", async () => {
  const upload = `echo ${VALUE} >key; echo old >edited; echo old >replaced; echo newer >source; touch -d 2020-01-01 source`;
  const command = "echo new >edited; cp -p source replaced; chmod -R g+rwX .";
  const job = await finish("chmod", `${upload}; ${RUN} -d --checkpoint . -- '${command}'`);
  const show = "find . -name edited -o -name key -o -name replaced | sort | xargs cat";
  const ways = ["", "--checkpoint"].map((how) => `gpumesh job files get ${job} ${how} >&2; ${show}`);
  const readers = [`--inputs-from ${job}`, `--data job://${job}:in`].map(
    (how) => `${RUN} ${how} -- '${show}'`,
  );
  for (const [nth, line] of [...ways, ...readers].entries()) {
    expect(await type("bob", `got${nth}`, line), line).toBe("new\nnewer");
    expect(await type("ann", `got${nth}`, line), line).toBe(`new\n${VALUE}\nnewer`);
  }
}, 300_000);

it("only its user and operators check a job out, and operators get no credential", async () => {
  const job = await type(
    "ann",
    "code",
    `echo ${VALUE} >key; HF_TOKEN=${VALUE} ${RUN} -d --secret HF_TOKEN -- true`,
  );
  const line = `gpumesh job checkout ${job} back >&2; cat back/key`;
  await expect(type("bob", "checkout", line)).rejects.toThrow("its uploads need the role operator");
  expect(await type("ann", "checkout", line)).toBe(VALUE);
  const asOwner = Buffer.concat(await Array.fromAsync(mesh.client.readJobUpload(Number(job)))).toString();
  expect([asOwner.includes(VALUE), asOwner.includes("*".repeat(VALUE.length))]).toEqual([false, true]);
});

it("a colleague neither runs a command in a shell nor changes its files", async () => {
  const shell = await type("ann", "shell", "gpumesh shell -d --upload");
  await expect(
    type("bob", "shell", `touch planted; gpumesh run --in ${shell} --upload -- true`),
  ).rejects.toThrow("belongs to ann");
  expect(await type("ann", "shell", `gpumesh run --in ${shell} -- ls </dev/null`)).toBe("main.py");
  await mesh.client.cancel(Number(shell));
});
