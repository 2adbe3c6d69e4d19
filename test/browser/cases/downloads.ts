import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { shellWord } from "../../../model/text/shell-word.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { repositoryRoot } from "../../machine.ts";
import { mesh, open, PATIENT, task } from "../site.ts";

const run = promisify(execFile);
/** Enough for the CLI to try a direct transfer. */
const HALF_BYTES = 2_100_000;
const SAVES = ["quick", "pausing", "reopening", "renaming"] as const;
/** Rewrites a file in each of these ways every second. All bytes of one version are the same. */
const SAVER = `
import itertools, os, threading, time
def quick(path, half):
    with open(path, "wb") as file: file.write(half * 2)
def pausing(path, half):
    with open(path, "wb", 0) as file: file.write(half); time.sleep(0.6); file.write(half)
def reopening(path, half):
    with open(path, "wb") as file: file.write(half)
    time.sleep(0.5)
    with open(path, "ab") as file: file.write(half)
def renaming(path, half):
    pausing(path + ".tmp", half); os.rename(path + ".tmp", path)
def repeat(save, rest):
    for step in itertools.count():
        save("out/" + save.__name__, bytes([step % 255 + 1]) * ${HALF_BYTES}); time.sleep(rest)
os.makedirs("out", exist_ok=True)
for one in (quick, 1), (pausing, 0.4), (reopening, 0.5), (renaming, 0.4):
    threading.Thread(target=repeat, args=one).start()
`;
/** So many users of each client download at once, because a download may wait. */
const USERS_MAX = 2;
const REFUSAL = /changed .* during the download|is still saving/;

/** Resolves to the bytes of a file of the job, or rejects with the words that its user sees. */
type Download = (path: string) => Promise<Buffer>;

/** @param rounds how often each client downloads each of the four files */
export function downloadCases(rounds: number): void {
  it("a file that is rewritten every second comes whole or not at all", async () => {
    const id = await submitSaver(`exec python3 -c ${shellWord(SAVER)}`);
    await expect.poll(() => listPaths(id), PATIENT).toContain("code/out/renaming");
    const clients = { page: byPage, cli: byCli, node: byNode, python: byPython };
    const counts: Record<string, number> = {};
    const useClient = async ([client, connect]: [string, typeof byPage]): Promise<void> => {
      const queues = SAVES.map((save) => Array.from({ length: rounds }, () => save).values());
      const work = async (download: Download, queue: Iterable<string>): Promise<void> => {
        for (const save of queue) {
          const outcome = await download(`code/out/${save}`).then(classify, (error: unknown) =>
            REFUSAL.test(String(error)) ? "error" : `wrong error ${String(error)}`,
          );
          const key = `${client}, ${save}: ${outcome}`;
          counts[key] = (counts[key] ?? 0) + 1;
        }
      };
      const users = await Promise.all(Array.from({ length: Math.min(rounds, USERS_MAX) }, () => connect(id)));
      await Promise.all(users.flatMap((download) => queues.map((queue) => work(download, queue))));
    };
    await Promise.all(Object.entries(clients).map(useClient));
    const seen = Object.keys(counts).toSorted();
    if (rounds > 1) console.log(seen.map((key) => `${key} ${counts[key]}`).join("\n"));
    expect(seen.filter((key) => !/: (?:whole|error)$/.test(key))).toEqual([]);
    for (const client of Object.keys(clients))
      expect(seen).toContainEqual(expect.stringMatching(`^${client}, .*: whole$`));
  });

  it("a focused button keeps its file when another file appears above it", async () => {
    const go = join(makeFolder(), "go");
    const id = await submitSaver(
      `mkdir -p out; echo >out/b; until [ -e ${go} ]; do sleep 0.2; done; echo >out/a; exec sleep 600`,
    );
    await expect.poll(() => listPaths(id), PATIENT).toContain("code/out/b");
    const page = await open(`job/${id}?tab=files`);
    const buttonOf = (name: string) => page.getByRole("button", { name: `Download code/out/${name}` });
    await buttonOf("b").focus();
    writeFileSync(go, "");
    await buttonOf("a").waitFor(PATIENT);
    const [download] = await Promise.all([
      page.waitForEvent("download", PATIENT),
      page.keyboard.press("Enter"),
    ]);
    expect(download.suggestedFilename()).toBe("b");
  });

  it("a folder has the files of one save, and its log as far as it is", async () => {
    const go = join(makeFolder(), "go");
    const first = "mkdir -p out; exec 3>out/train.log; echo begun >&3; echo 1 >out/b; echo 2 >out/a";
    const rest = `until [ -e ${go} ]; do touch out/a; sleep 0.2; done; echo 2 >out/b; echo 2 >out/c`;
    const id = await submitSaver(`${first}; ${rest}; exec sleep 600`);
    await expect.poll(() => listPaths(id), PATIENT).toContain("code/out/a");
    const [ofCli, ofPython] = [makeFolder(), makeFolder()];
    const byScript = (await connectPython())(`mesh.download(${id}, "out", "${ofPython}/out")`);
    const typed = runCli("job", "files", "get", `${id}`, "out", "--to", ofCli);
    typed.child.stderr?.on("data", (text: string) => text.includes("is saving") && void run("touch", [go]));
    await Promise.all([typed, byScript]);
    for (const folder of [ofCli, ofPython]) {
      const texts = ["a", "b", "c", "train.log"].map((name) =>
        readFileSync(join(folder, "out", name), "utf8"),
      );
      expect(texts).toEqual(["2\n", "2\n", "2\n", "begun\n"]);
    }
  });

  it("a job that ran in place gives its user the checkpoint directory, and nothing else", async () => {
    const project = makeFolder();
    const save = "mkdir -p out; echo saved >out/last.pt; touch -d yesterday out/last.pt";
    const id = await submitSaver(`${save}; echo key >.env; ln -s .. out/up`, {
      workingDirectory: project,
      checkpoint: { path: "out", shared: true },
    });
    await mesh.inState(id, "succeeded");
    expect((await listPaths(id)).filter((path) => path.startsWith("code/")).toSorted()).toEqual([
      "code/out/last.pt",
      "code/out/up",
    ]);
    for (const connect of [byPage, byCli, byNode])
      expect(String(await (await connect(id))("code/out/last.pt"))).toBe("saved\n");
    for (const path of ["code/.env", "code/out/../.env", "code/out/up/.env"])
      await expect((await byNode(id))(path)).rejects.toThrow("has no file");
    const asColleague = await connectPython();
    const node = await findNode(id);
    expect(await asColleague(`print(mesh.files(${id}))`)).not.toContain("last.pt");
    await expect(
      asColleague(`mesh.download(${id}, "code/out/last.pt", "${project}/got", "${node}")`),
    ).rejects.toThrow("has no file");
  });
}

async function submitSaver(commandLine: string, more: object = {}): Promise<number> {
  const id = await mesh.submit({
    name: "saver",
    slotsPerNode: 1,
    checkpoint: "out",
    ...task(commandLine),
    ...more,
  });
  onTestFinished(async () => {
    if ((await mesh.client.job(id)).state !== "succeeded") await mesh.client.cancel(id);
  });
  return id;
}

async function listPaths(id: number): Promise<readonly string[]> {
  if ((await mesh.client.job(id)).attempts.length === 0) return [];
  return (await mesh.client.jobFiles(id)).files.map(({ path }) => path);
}

async function findNode(id: number): Promise<string> {
  return (await mesh.client.job(id)).attempts[0]?.parts[0]?.node ?? expect.unreachable();
}

function classify(bytes: Buffer): string {
  if (bytes.length !== 2 * HALF_BYTES) return "cut";
  return bytes.equals(Buffer.alloc(bytes.length, bytes[0] || 1)) ? "whole" : "mixed";
}

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "gm-download-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function byPage(id: number): Promise<Download> {
  const page = await open(`job/${id}?tab=files`);
  page.setDefaultTimeout(3 * PATIENT.timeout);
  /** A page has one keyboard focus. */
  let presses = Promise.resolve();
  return async (path) => {
    const arrival = page.waitForEvent("download", (one) => one.suggestedFilename() === basename(path));
    const button = page.getByRole("button", { name: `Download ${path}`, exact: true });
    await (presses = presses.then(() => button.press("Enter")));
    // The error of the last download goes when the button says that it waits.
    await Promise.any([arrival, button.waitFor({ state: "detached" })]);
    const alert = page.getByRole("alert").filter({ hasText: path });
    const outcome = await Promise.any([arrival, alert.innerText()]);
    if (typeof outcome === "string") throw new Error(outcome);
    const bytes = await buffer(await outcome.createReadStream());
    await outcome.delete();
    return bytes;
  };
}

function runCli(...words: readonly string[]) {
  return run(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words]);
}

function byCli(id: number): Promise<Download> {
  const folder = makeFolder();
  return Promise.resolve(async (path) => {
    await runCli("job", "files", "get", `${id}`, path, "--to", folder, "--force");
    return readFileSync(join(folder, path.slice("code/".length)));
  });
}

async function byNode(id: number): Promise<Download> {
  const node = await findNode(id);
  return (path) => buffer(mesh.client.readJobFile(id, { node, path }));
}

async function byPython(id: number): Promise<Download> {
  const [python, folder] = [await connectPython(), makeFolder()];
  return async (path) => {
    const to = join(folder, basename(path));
    await python(`mesh.download(${id}, "${path}", "${to}")`);
    return readFileSync(to);
  };
}

let scripts = 0;

/** Runs a line of Python that has `mesh`, as another user than the jobs'. */
async function connectPython(): Promise<(line: string) => Promise<string>> {
  const { url, token } = await mesh.client.createApiToken(`script-${++scripts}`, { role: "reader" });
  const env = {
    PATH: process.env["PATH"],
    PYTHONPATH: join(repositoryRoot, "clients/python"),
    PYTHONDONTWRITEBYTECODE: "1",
    GPUMESH_URL: url,
    GPUMESH_TOKEN: token,
    GPUMESH_CA_FILE: join(mesh.contextDir, "ca.pem"),
  };
  return async (line) =>
    (await run("python3", ["-c", `import gpumesh\nmesh = gpumesh.connect()\n${line}`], { env })).stdout;
}
