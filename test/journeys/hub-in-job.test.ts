// Needs: root, network namespaces, frameworks, docker
import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { WITHOUT_MOUNTS } from "../caches/node-and-client.ts";
import { FRAMEWORKS_PREFIX } from "../machine.ts";
import { findModels, HubTeam, OWNER, PYTHON } from "./hub-team.ts";

// org/model is gated. Its tag v1 has the model `pinned`, and main has other weights and another tokenizer. n3 cannot mount.

const V1 = ["--data", "hf://org/model@v1"];
const ON_N1 = ["--nodelist", "n1", "--gpus", "0"];
const LOAD = `${PYTHON} load.py org/model`;
/** Adds the C library, which conda's programs take from the system, and a cache with one repository. */
const FILL_IMAGE = String.raw`cp -L --parents $(ldd /bin/sh | grep -o '/[^ ]*') /lib/*/lib[m].so.6 /lib/*/libdl.so.2 /lib/*/libpthread.so.0 /lib/*/librt.so.1 /lib/*/libutil.so.1 "$0"
cd "$0"; mkdir -m 1777 tmp
repo=baked/hub/models--org--baked commit=$(printf %040d 0)
mkdir -p $repo/refs $repo/snapshots/$commit; printf $commit >$repo/refs/main; printf baked >$repo/snapshots/$commit/note`;

let engine: PrivateEngine;
let team: HubTeam;
let pinned: { readonly line: string; readonly commit: string };

beforeAll(async () => {
  engine = await PrivateEngine.open();
  team = await HubTeam.start(["ann", "eve"], { wrap: (number) => (number === 3 ? WITHOUT_MOUNTS : []) });
  const [old, newer] = await Promise.all([team.makeModel(1), team.makeModel(2)]);
  const repository = team.hub.add("org/model", { access: "gated", readers: ["hf_ann", `hf_${OWNER}`] });
  pinned = { line: old.line, commit: await repository.commitFolder(old.folder) };
  repository.refs.set("v1", pinned.commit);
  await repository.commitFolder(newer.folder);
});
afterAll(async () => {
  await team?.stop();
  await engine?.close();
});

/** A shell line that runs Python code with `hf` for huggingface_hub, and `read` for the text of a repository's file. */
function python(code: string): string {
  const head =
    "import os, huggingface_hub as hf\ndef read(*args, **more): return open(hf.hf_hub_download(*args, **more)).read()";
  return `HF_HUB_DISABLE_PROGRESS_BARS=1 ${PYTHON} - <<'PYTHON'\n${head}\n${code.trim()}\nPYTHON`;
}

/** Returns the lines of the job's stdout. */
async function run(user: string, options: readonly string[], line: string): Promise<readonly string[]> {
  return (await team.type(user, "run", ...options, "--", line)).trim().split("\n");
}

async function submit(user: string, job: { readonly name: string } & Record<string, unknown>): Promise<void> {
  writeFileSync(join(team.project, "job.json"), JSON.stringify(job));
  await team.type(user, "job", "submit", "job.json");
}

describe("from_pretrained gives the pinned model", () => {
  it("to all ranks at once, though main is another commit and the job has no token", async () => {
    const ranks = ["--nodes", "2", "--nodelist", "n1,n2", "--gpus", "2", "--every-node"];
    await team.type(
      "ann",
      "run",
      "--name",
      "ranks",
      ...ranks,
      ...V1,
      "--",
      `test -z "$HF_TOKEN" && { ${LOAD} & ${LOAD} && wait $!; }`,
    );

    expect(findModels(await team.type("ann", "job", "logs", "ranks"))).toEqual(Array(4).fill(pinned.line));
  });

  it("offline, and without a copy", async () => {
    const commit = python(
      `print(os.path.samefile(hf.snapshot_download("org/model", revision="${pinned.commit}"), os.environ["GPUMESH_DATA_model"]))`,
    );

    expect(await run("ann", [...ON_N1, ...V1, "--env", "HF_HUB_OFFLINE=1"], `${LOAD} && ${commit}`)).toEqual([
      pinned.line,
      "True",
    ]);
  });

  it("while the job cannot reach the hub, behind a proxy that is down too", async () => {
    const gone = team.hub.url.replace("127.0.0.1", "127.0.0.3");
    const options = [...ON_N1, ...V1, "--env", `HF_ENDPOINT=${gone}`, "--env", `http_proxy=${gone}`];

    expect(
      await run("ann", options, `${LOAD} && ${python(`print(hf.model_info("org/model").sha)`)}`),
    ).toEqual([pinned.line, pinned.commit]);
  });

  it("on a node that cannot mount", async () => {
    expect(await run(OWNER, ["--nodelist", "n3", ...V1], LOAD)).toEqual([pinned.line]);
  });

  it("in a container, which still finds the cache of its image", async () => {
    const files = join(engine.root, "small");
    execFileSync("sh", ["-ec", FILL_IMAGE, files]);
    await engine.makeImage("train", spawn("tar", ["-C", files, "-c", "."]).stdout, "ENV HF_HOME=/baked");
    writeFileSync(join(team.project, "pool.json"), JSON.stringify({ mounts: [`${FRAMEWORKS_PREFIX}:ro`] }));
    await team.type(OWNER, "pool", "set", "default", "-f", "pool.json");
    const baked = python(
      `print(read("org/baked", "note", local_files_only=True), hf.model_info("org/model").sha)`,
    );

    expect(await run("ann", [...ON_N1, ...V1, "--image", "train"], `${LOAD} && ${baked}`)).toEqual([
      pinned.line,
      `baked ${pinned.commit}`,
    ]);
  });

  it("in a setup, and to each component", async () => {
    const data = [{ name: "model", from: "hf://org/model@v1" }];
    const common = { gpus: 0, slots: 1, nodelist: ["n1"] };
    const components = {
      server: {
        ...common,
        command: `${LOAD} >served.new && mv served.new served && sleep 600`,
        ready: { command: "test -e served" },
      },
      train: { ...common, setup: `${LOAD} >set-up`, command: `cat set-up served && ${LOAD}` },
    };
    await submit("ann", { name: "both", shared: true, data, components });
    await team.type("ann", "job", "wait", "both");

    expect(findModels(await team.type("ann", "job", "logs", "both"))).toEqual(Array(3).fill(pinned.line));
  });
});

it("a rerun reads the commit of the first run after main has moved, also into other folders", async () => {
  const repository = team.hub.add("org/moving");
  repository.commit({ note: "first", "weights.bin": "large" });
  const line = python(`
print(read("org/moving", "note"), read("org/moving", "note", cache_dir="own"), read("org/moving", "note", force_download=True))
print(open(hf.snapshot_download("org/moving", local_dir="copy") + "/weights.bin").read())
print(hf.HfFileSystem().read_text("org/moving/note"))`);
  const expected = ["first first first", "large", "first"];
  expect(await run("ann", [...ON_N1, "--name", "moving", "--data", "hf://org/moving"], line)).toEqual(
    expected,
  );
  const served = team.hub.bytesServed;

  repository.commit({ note: "second", "weights.bin": "other" });
  await team.type("ann", "job", "rerun", "moving", "--name", "again");
  await team.type("ann", "job", "wait", "again");

  expect((await team.type("ann", "job", "logs", "again")).trim().split("\n")).toEqual(expected);
  expect(team.hub.bytesServed).toBe(served);
});

it("files that patterns left out are absent, and a cache that outlasts the job does not remember that", async () => {
  team.hub.add("org/parts").commit({ "a.json": "a", "b.txt": "b" });
  const list = `print(*sorted(os.listdir(hf.snapshot_download("org/parts", cache_dir="~/kept"))))`;
  const absent = `
try: read("org/parts", "b.txt", cache_dir="~/kept")
except hf.errors.EntryNotFoundError as error: print("patterns" in str(error))
print(hf.try_to_load_from_cache("org/parts", "b.txt", cache_dir=os.path.expanduser("~/kept")))`;

  expect(
    await run("ann", [...ON_N1, "--data", "hf://org/parts,include=*.json"], python(list + absent)),
  ).toEqual(["a.json", "True", "None"]);
  expect(await run("ann", [...ON_N1, "--env", "HF_ENDPOINT"], python(list))).toEqual(["a.json b.txt"]);
});

it("other repositories and revisions come from the hub with the job's own token, or from the user's cache", async () => {
  const { hub } = team;
  hub.add("org/cached").commit({ note: "cached" });
  hub
    .add("org/other", { access: "private", readers: ["hf_ann"] })
    .commit({ a: "a", b: "b", "weights.bin": "large" });
  hub.add("org/branched").commit({ note: "dev" }, "dev");
  await run("ann", [...ON_N1, "--env", "HF_ENDPOINT"], python(`read("org/cached", "note")`));
  hub.pageSize = 2;
  const line = python(`
print(read("org/cached", "note", local_files_only=True), read("org/branched", "note", revision="dev"))
print(open(hf.snapshot_download("org/other") + "/weights.bin").read())
try: hf.model_info("org/other", token=False)
except hf.errors.HfHubHTTPError as error: print(error.response.status_code)`);

  expect(await run("ann", [...ON_N1, ...V1, "--secret", "HF_TOKEN"], line)).toEqual([
    "cached dev",
    "large",
    "401",
  ]);
  expect(hub.tokensAtCdn).toEqual([]);
});

it("each task of a batch script's srun asks its own node", async () => {
  const ask = `import huggingface_hub as hf; print(hf.model_info('org/model').sha, hf.constants.ENDPOINT)`;
  writeFileSync(
    join(team.project, "batch.sh"),
    `#!/bin/sh\n#SBATCH --nodes 2 --nodelist n1,n2\nsrun ${PYTHON} -c "${ask}"\n`,
  );
  await team.type("ann", "job", "submit", "batch.sh", "--name", "batch", ...V1);
  await team.type("ann", "job", "wait", "batch");

  const lines = (await team.type("ann", "job", "logs", "batch")).match(
    new RegExp(`${pinned.commit} http://\\S+`, "g"),
  );
  expect(new Set(lines).size).toBe(2);
});

it("a pinned data set is at its path, and under its name", async () => {
  const repository = team.hub.add("datasets/org/rows");
  repository.refs.set("v1", repository.commit({ "train/rows.csv": "1,2" }));
  repository.commit({ "train/rows.csv": "3,4" });
  const byName = python(`print("", read("org/rows", "train/rows.csv", repo_type="dataset"))`);

  expect(
    await run(
      "ann",
      [...ON_N1, "--data", "hf://datasets/org/rows@v1"],
      `cat $GPUMESH_DATA_rows/train/rows.csv; ${byName}`,
    ),
  ).toEqual(["1,2 1,2"]);
});

it("a job's endpoint refuses another user who has its URL, and is back after a restart of the daemon", async () => {
  const flags = join(team.mesh.dir, "flags");
  mkdirSync(flags, { mode: 0o755 });
  const ask = python(`print(hf.model_info("org/model").sha)`);
  const line = `echo $HF_ENDPOINT; until [ -e ${flags}/go ]; do sleep 0.1; done; ${ask}`;
  await team.type("ann", "run", "-d", "--name", "long", ...ON_N1, ...V1, "--", line);
  const readLog = () => team.type("ann", "job", "logs", "long").catch(String);
  await expect.poll(readLog).toMatch(/^http:/);
  const url = (await readLog()).trim();

  const steal = python(
    `print(hf.get_session().get("${url}/org/model/resolve/main/config.json").status_code)`,
  );
  expect(await run("eve", ON_N1, steal)).toEqual(["403"]);

  await team.mesh.daemon("n1").kill();
  await team.mesh.daemon("n1").start();
  writeFileSync(join(flags, "go"), "");
  await team.type("ann", "job", "wait", "long");
  expect(await readLog()).toBe(`${url}\n${pinned.commit}\n`);
  await expect(fetch(url)).rejects.toThrow("fetch failed");
});
