import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { LIST_UPLOADS } from "../../../model/job/upload-list.ts";
import type { Cli } from "../../cli.ts";
import type { ExecOptions, UserCommand } from "../../client/client.ts";
import { filesOfFolder } from "../submit/code/files-of-folder.ts";
import { sendChanges } from "./send-changes.ts";

/** The user's folder `own` after this line, and a job's copy of it. The node's scripts run in a real shell. */
function upload(line: string) {
  const dir = mkdtempSync(join(tmpdir(), "send-changes-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const sh = (folder: string, script: string): string =>
    execFileSync("sh", ["-ec", script], { cwd: join(dir, folder), encoding: "utf8" }).trim();
  sh(".", `mkdir own; (cd own; ${line}); cp -a own code; cd code; ${LIST_UPLOADS} >../code.unpacked`);

  /** @param cutBytes the node gets so much less of the update */
  const exec = ({ commandLine, onOutput }: ExecOptions, cutBytes: number): UserCommand => {
    const env = { PATH: process.env["PATH"], GPUMESH_ATTEMPT_DIR: dir, GPUMESH_RUN_ID: "m-1" };
    const child = spawn("sh", ["-c", commandLine], { cwd: join(dir, "code"), env });
    for (const stream of ["stdout", "stderr"] as const)
      child[stream].on("data", (data: Buffer) => void onOutput(stream, data));
    return {
      exit: once(child, "close").then(([code]) => ({ code: code as number, reason: "" })),
      write: async (data) => void child.stdin.write(data.subarray(0, data.length - cutBytes)),
      end: () => void child.stdin.end(),
      stop: () => void child.kill(),
      resize: () => undefined,
    };
  };
  const send = async (cutBytes = 0, subfolder = ""): Promise<string> => {
    const [folder, stderr] = [join(dir, "own"), new PassThrough()];
    await sendChanges({ stderr } as unknown as Cli, {
      folder,
      shell: "dev",
      subfolder,
      list: () => filesOfFolder(folder),
      nodes: ["n1"],
      exec: (options) => exec(options, cutBytes),
    });
    return (await text(stderr.end())).trim();
  };
  const show = "find . -mindepth 1 ! -name '.gpumesh-sent-*' -printf '%y %P\\n' | sort";
  return {
    send,
    user: (script: string) => sh("own", script),
    job: (script = show) => sh("code", script),
    show,
  };
}

it("sends nothing while the user changes nothing, whatever the job has done", async () => {
  const { send, job } = upload("echo 1 >edited; echo 1 >deleted");
  job("echo job >edited; rm deleted; touch own");
  expect([await send(), job(), job("cat edited")]).toEqual(["", "f edited\nf own", "job"]);
});

it("sends a change once, also one back to the uploaded version", async () => {
  const { send, user, job } = upload("echo 1 >a; touch -d 2020-01-01 a");
  user("mv a ../saved; echo 2 >a");
  expect([await send(), await send(), job("cat a")]).toEqual(["sent a (2 bytes)", "", "2"]);
  user("mv ../saved a");
  expect([await send(), job("cat a")]).toEqual(["sent a (2 bytes)", "1"]);
});

it("deletes what it has sent, and keeps a folder only for the job's files", async () => {
  const { send, user, job } = upload("mkdir -p a/b out; touch a/b/c out/config; ln -s a link");
  user("touch later");
  await send();
  job("touch out/model");
  user("rm -r a out link later");
  expect([await send(), job()]).toEqual(["deleted 4 files", "d out\nf out/model"]);
});

it("keeps a file that the job has rewritten, when the user deletes or ignores it", async () => {
  const { send, user, job } = upload("echo 1 >deleted; echo 1 >ignored");
  job("echo weights | tee deleted >ignored");
  user("rm deleted; echo ignored >.gpumeshignore");
  expect(await send()).toContain("you have deleted 2 files, but the job has changed");
  expect([await send(), job("cat deleted ignored")]).toEqual(["", "weights\nweights"]);
});

it("changes only the mode of a file that became executable", async () => {
  const { send, user, job } = upload("echo 'echo user' >run");
  job("echo 'echo job' >run");
  user("chmod +x run");
  await send();
  expect(job("./run")).toBe("job");
});

it("lets files, folders and links take each other's place, under any name", async () => {
  const { send, user, job, show } = upload("mkdir a kept; touch a/x b kept/x; ln -s kept c");
  user(`rm -r a b c; touch a; mkdir b c empty; touch b/x c/y -- "-it's \\$(x)\n*"; ln -s a d`);
  await send();
  expect(job()).toBe(user(show));
  user("rm -r -- empty -it*");
  await send();
  expect(job()).toBe(user(show));
});

it("mends a file that a failed update has left half written", async () => {
  const { send, user, job } = upload("echo 1 >a");
  user("mv a ../saved; seq 5000 >a");
  await expect(send(10_000)).rejects.toThrow("the files on n1 were not updated, so nothing was run");
  user("mv ../saved a");
  await send();
  expect(job("cat a")).toBe("1");
});

it("replaces a file that the job has deleted, or only made executable", async () => {
  const { send, user, job } = upload("echo 1 | tee a >b");
  job("rm a; chmod +x b");
  user("echo user | tee a >b");
  await send();
  expect(job("cat a b")).toBe("user\nuser");
});

it("takes a file that is the same on both sides, as after a download", async () => {
  const { send, user, job } = upload("echo 1 >a");
  job("echo same | tee a >new; touch -d 2020-01-01 a new; ln -s a link");
  user("echo same | tee a >new; ln -s a link");
  await send();
  user("echo later >a");
  await send();
  expect(job("cat a new")).toBe("later\nsame");
});

it("changes nothing while a file is edited on both sides, and names a way on", async () => {
  const { send, user, job } = upload("mkdir sub; echo 1 | tee train.py other >deleted");
  job("echo a morning of work >>train.py");
  user("echo fix | tee -a train.py >>other; rm deleted");
  const refusal = /^train\.py has changed both here and in dev, .* --no-upload -- rm -f -- \.\.\/train\.py$/s;
  await expect(send(0, "sub")).rejects.toThrow(refusal);
  await expect(send(0, "sub")).rejects.toThrow(refusal);
  expect(job("cat train.py other deleted; ls ..")).toBe(
    "1\na morning of work\n1\n1\ncode\ncode.unpacked\nown",
  );
  job("rm train.py");
  expect([await send(), job("cat train.py")]).toEqual([expect.stringContaining("sent 2 files"), "1\nfix"]);
});

it.each([
  ["both sides have created", "echo job >b", "echo user >b"],
  ["the user has replaced by a link", "echo job >a", "ln -sf b a"],
  ["the job has replaced by a link", "ln -sf b a", "echo user >a"],
])("keeps a file that %s", async (_, ofJob, ofUser) => {
  const { send, user, job } = upload("echo 1 >a");
  job(ofJob);
  user(ofUser);
  await expect(send()).rejects.toThrow("has changed both here and in dev");
});
