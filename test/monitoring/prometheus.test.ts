// Needs: prometheus, shared data
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { makeInstalledLike } from "../harness/installed-like.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import { readSample } from "../peers/nvidia-smi/samples.ts";

const examples = join(repositoryRoot, "examples/monitoring");
let folder = "";
let mesh: TestMesh;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "gm-prometheus-"));
  const xml = join(folder, "idle-gpus.xml");
  const sample = readSample("xml/nvidia-k8stest-mock-qx-a100-healthy.xml");
  writeFileSync(xml, sample.replaceAll(/(?<=<gpu_util>)\d+/g, "0"));
  await writeFakeNvidiaSmi(folder, { xml });
  const environment = (): Record<string, string> => ({ PATH: `${folder}:${process.env["PATH"] ?? ""}` });
  mesh = await TestMesh.start({ daemons: 2, slots: 2, beforeStart: makeInstalledLike, environment });
});
afterAll(async () => {
  await mesh?.stop();
  rmSync(folder, { recursive: true, force: true });
});

it("Prometheus takes the rules, and finds data for each query of the board and each alert", async () => {
  execFileSync("promtool", ["check", "rules", join(examples, "gpumesh-alerts.yml")]);
  const [leader, other] = [await mesh.leader(), mesh.daemons[1]];
  expect(other?.name).not.toBe(leader.name);
  const { token } = await mesh.client.createApiToken("prometheus", { role: "reader" });
  const url = await startPrometheus(token, `${other?.address.split(":", 1)[0]}:7481`);

  const job = (gpusPerNode: number, commandLine: string): Promise<number> =>
    mesh.submit({ name: "train", gpusPerNode, hangAfter: "1s", customToolkitSettings: { commandLine } });
  await mesh.succeeded(await job(1, "true"));
  for (const _ of mesh.daemons) await mesh.inState(await job(2, "sleep 600"), "running");
  await job(1, "true");

  for (const query of [...queriesOfBoard(), "gpumesh_queue_oldest_seconds > 0", "up == 1"])
    await mesh.until(async () => (await resultOf(url, query)).length > 0, `data for ${query}`);
  for (const expression of alerts()) await resultOf(url, expression);
  const [held] = await resultOf(url, 'gpumesh_job_gpus{id="2"}');
  expect(held?.metric).toMatchObject({ name: "train", user: "admin" });
});

/** Starts the server with the configuration of the examples. Returns its address. */
async function startPrometheus(token: string, target: string): Promise<string> {
  interface Config {
    readonly scrape_configs: readonly Record<string, object>[];
  }
  const config = parse(readFileSync(join(examples, "prometheus.yml"), "utf8")) as Config;
  const tokenFile = join(folder, "token");
  writeFileSync(tokenFile, token);
  const scrape = {
    ...config.scrape_configs[0],
    authorization: { credentials_file: tokenFile },
    tls_config: { ca_file: join(mesh.contextDir, "ca.pem") },
    static_configs: [{ targets: [target] }],
    scrape_interval: "1s",
  };
  const file = join(folder, "prometheus.yml");
  writeFileSync(file, stringify({ scrape_configs: [scrape] }));
  const address = `127.0.0.1:${await freePort()}`;
  const options = [`--config.file=${file}`, `--storage.tsdb.path=${join(folder, "data")}`];
  const server = spawn("prometheus", [...options, `--web.listen-address=${address}`], { stdio: "ignore" });
  onTestFinished(async () => {
    if (server.exitCode !== null) return;
    const ended = once(server, "exit");
    server.kill("SIGKILL");
    await ended;
  });
  const isReady = (): Promise<boolean> =>
    fetch(`http://${address}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  await mesh.until(isReady, "Prometheus to be ready");
  return `http://${address}`;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

interface Found {
  readonly metric: Readonly<Record<string, string>>;
}

async function resultOf(url: string, query: string): Promise<readonly Found[]> {
  const response = await fetch(`${url}/api/v1/query?query=${encodeURIComponent(query)}`);
  if (!response.ok) throw new Error(`${query}: ${await response.text()}`);
  return ((await response.json()) as { readonly data: { readonly result: readonly Found[] } }).data.result;
}

function queriesOfBoard(): readonly string[] {
  interface Board {
    readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
  }
  const board = JSON.parse(readFileSync(join(examples, "grafana-board.json"), "utf8")) as Board;
  return board.panels.flatMap(({ targets }) => targets.map(({ expr }) => expr.replaceAll("$pool", ".*")));
}

function alerts(): readonly string[] {
  interface Rules {
    readonly groups: readonly { readonly rules: readonly { readonly expr: string }[] }[];
  }
  const { groups } = parse(readFileSync(join(examples, "gpumesh-alerts.yml"), "utf8")) as Rules;
  return groups.flatMap(({ rules }) => rules.map(({ expr }) => expr));
}
