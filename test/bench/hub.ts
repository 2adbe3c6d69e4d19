import { execFile } from "node:child_process";
import { hash, randomBytes } from "node:crypto";
import { mkdtempDisposableSync, mkdtempSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { table } from "../../cli/output/table.ts";
import { writeBundle } from "../../package/bundle.ts";
import { type HubFault, HubService } from "../harness/hub-service.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { FRAMEWORKS_PREFIX } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const NODES = 3;
const GOAL_RATIO = 2;

interface Scene {
  readonly mesh: TestMesh;
  readonly hub: HubService;
  readonly cliProgram: string;
  readonly files: number;
  readonly fileBytes: number;
}

/** In Unix ms: when the hub's part was over, and when the last node had the model. */
interface Arrival {
  readonly downloadedAtMs: number;
  readonly atMs: number;
}

/**
 * The time until three nodes have a model, from a stand-in hub that limits each connection: with `hf download` on each node, and from
 * `gpumesh run --data hf://` until the job's command has begun on all. A second job meets a cut, a 429 and a wrong byte. Both jobs then
 * check their files. Needs the frameworks of `test/set-up.sh all`.
 *
 *   --gb N      the size of the model (1)
 *   --files N   the number of its files (4)
 *   --limit N   the MB/s of each connection (10)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: {
      gb: { type: "string", default: "1" },
      files: { type: "string", default: "4" },
      limit: { type: "string", default: "10" },
    },
  });
  const [gb, files, limit] = [Number(values.gb), Number(values.files), Number(values.limit)];
  if (!(gb > 0 && limit > 0 && files > 0 && Number.isInteger(files)))
    throw new Error("--gb and --limit want numbers above 0, and --files a whole one");
  const fileBytes = Math.ceil((gb * 1e9) / files);

  await using stack = new AsyncDisposableStack();
  const bundle = stack.use(mkdtempDisposableSync(join(tmpdir(), "gm-bundle-"))).path;
  await writeBundle(bundle);
  const hub = stack.use(await HubService.start());
  hub.bytesPerSecond = limit * 1e6;
  const options = { daemons: NODES, slots: 1, program: () => join(bundle, "daemon/main.js") };
  const mesh = stack.adopt(await TestMesh.start(options), (started) => started.stop());
  const scene = { mesh, hub, cliProgram: join(bundle, "cli/main.js"), files, fileBytes };

  const faults: readonly HubFault[] = [
    { kind: "cut", at: Math.floor(fileBytes / 3) },
    { kind: "rate limit", seconds: 2, url: "/resolve/" },
    { kind: "wrong byte", at: Math.floor(fileBytes / 2) },
  ];
  const theirs = await measure(scene, "hf download on each node", (repo) => downloadOnEachNode(scene, repo));
  const ours = await measure(scene, "gpumesh run --data", (repo, sums) => runJob(scene, repo, sums));
  hub.faults.push(...faults);
  const faulty = await measure(scene, "the same, with three faults", (repo, sums) =>
    runJob(scene, repo, sums),
  );
  if (hub.faults.length > 0) throw new Error(`no download met ${JSON.stringify(hub.faults)}`);

  const rows = [theirs, ours, faulty];
  const ratio = Number((theirs.seconds / ours.seconds).toFixed(2));
  const cells = rows.map(({ way, seconds, downloadSeconds, servedGB, load }) => [
    way,
    seconds.toFixed(1),
    downloadSeconds.toFixed(1),
    servedGB.toFixed(3),
    load.toFixed(1),
  ]);
  const verdict = `${gb} GB in ${files} files at ${limit} MB/s a connection: ${ratio} times as soon (goal: ${GOAL_RATIO})`;
  return {
    table: `${table(["way", "seconds", "of that, download", "GB from the hub", "load"], cells, 120).trimEnd()}\n${verdict}`,
    result: { gb, files, limit, ratio, rows },
    failed: ratio < GOAL_RATIO,
  };
}

/** Gives each way a model of its own, so that no cache helps it. */
async function measure(
  { mesh, hub, files, fileBytes }: Scene,
  way: string,
  fetch: (repo: string, sums: readonly string[]) => Promise<Arrival>,
) {
  const repo = `org/${way.replaceAll(/\W+/g, "-")}`;
  const contents = Array.from({ length: files }, () => randomBytes(fileBytes));
  hub
    .add(repo)
    .commit(Object.fromEntries(contents.map((content, index) => [`model-${index}.safetensors`, content])));
  const sums = contents.map((content) => hash("sha256", content));
  await promisify(execFile)("sync", ["-f", mesh.dir]);
  const [servedBefore, begunAtMs] = [hub.bytesServed, Date.now()];
  const { downloadedAtMs, atMs } = await fetch(repo, sums);
  return {
    way,
    seconds: (atMs - begunAtMs) / 1_000,
    downloadSeconds: (downloadedAtMs - begunAtMs) / 1_000,
    servedGB: (hub.bytesServed - servedBefore) / 1e9,
    load: loadavg()[0] ?? 0,
  };
}

async function downloadOnEachNode({ mesh, hub }: Scene, repo: string): Promise<Arrival> {
  const download = () => {
    const home = mkdtempSync(join(mesh.dir, "home-"));
    const env = {
      HOME: home,
      HF_ENDPOINT: hub.url,
      HF_HUB_DISABLE_TELEMETRY: "1",
      HF_HUB_DISABLE_UPDATE_CHECK: "1",
    };
    return promisify(execFile)(`${FRAMEWORKS_PREFIX}/bin/hf`, ["download", repo], { env });
  };
  await Promise.all(mesh.daemons.map(download));
  return { downloadedAtMs: Date.now(), atMs: Date.now() };
}

async function runJob(
  { mesh, hub, cliProgram }: Scene,
  repo: string,
  sums: readonly string[],
): Promise<Arrival> {
  const line = "echo began $(date +%s%3N); sha256sum $GPUMESH_DATA_model/*";
  const words = [
    "run",
    "--nodes",
    String(NODES),
    "--every-node",
    "--gpus",
    "0",
    "--data",
    `hf://${repo},name=model`,
    "--",
    line,
  ];
  const home = mkdtempSync(join(mesh.dir, "home-"));
  const env = { HOME: home, HF_ENDPOINT: hub.url, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: mesh.contextDir };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [cliProgram, ...words], {
    cwd: home,
    env,
  });
  if (!sums.every((sum) => stdout.split(sum).length === NODES + 1))
    throw new Error(`a node has wrong files: ${stdout}`);
  const { attempts } = await mesh.client.job(Number(/job (\d+) is submitted/.exec(stderr)?.[1]));
  return {
    downloadedAtMs: attempts[0]?.placedAtMs ?? NaN,
    atMs: Math.max(...stdout.matchAll(/began (\d+)/g).map(([, ms]) => Number(ms))),
  };
}
