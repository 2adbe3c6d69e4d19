import { beforeEach, expect, it, vi } from "vitest";
import { parsePoolFile } from "../../jobfile/pool-file.ts";
import { toBucket } from "../../jobfile/volumes/volumes.ts";
import { FORMAT } from "../../model/format.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import { EXPORT_KIND } from "../../model/job/export.ts";
import type { Volume } from "../../model/job/volume.ts";
import { exporterFaults, identityFaults, listExporters } from "../../state/files/exports.ts";
import { TestCluster, testSpec } from "../../state/testing/cluster.fixture.ts";
import { orderBucketTask } from "../orders/bucket-order.ts";

const pool = poolId("red");
const url = "s3://models";
const endpoint = "https://store.example";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const name of ["blue", "red"]) {
    cluster.register(`${name}-1`, { pool: name, volumes: [{ kind: EXPORT_KIND }] });
    setPool(name);
  }
});

function setPool(name: string, file = {}): void {
  const parsed = parsePoolFile(JSON.stringify({ cloudIdentity: true, ...file }));
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  const at = cluster.now;
  cluster.must({ ...parsed, kind: "setPool", at, requestId: `pool-${at}`, pool: poolId(name) });
}

const exporting = (bucket: Volume) => ({ export: { bucket, everySeconds: 60, merge: false } });
const refusedFields = (use: object) =>
  identityFaults(cluster.state, testSpec({ pool, ...use })).map(({ path }) => path);

it("only nodes of the job's pool lend it their cloud identity", () => {
  const bucket = toBucket("export", { url, identity: true });
  expect(listExporters(cluster.state, bucket, pool)).toEqual(["red-1"]);
  expect(refusedFields(exporting(bucket))).toEqual([]);

  cluster.expire("red-1");
  expect(listExporters(cluster.state, bucket, pool)).toEqual([]);
  expect(exporterFaults(cluster.state, testSpec({ pool, ...exporting(bucket) }))).toMatchObject([
    { path: "export" },
  ]);
  expect(listExporters(cluster.state, toBucket("export", url), pool)).toEqual(["blue-1"]);
});

it.for([
  [{ url, endpoint }, "endpoint"],
  [{ url: "gs://models", endpoint }, "endpoint"],
  [{ url: "azblob://lab/models", endpoint }, "endpoint"],
  [{ url: "https://lab.blob.store.example/models" }, "endpoint"],
  [{ url: "azblob://store.example#/models" }, "user"],
  [{ url: "azblob://lab/models", user: "store.example/" }, "user"],
] as const)("an identity's token goes to no server that a job names: %j", async ([written, field]) => {
  const bucket = toBucket("export", { ...written, identity: true });
  for (const use of [exporting(bucket), { resumeBucket: bucket }, { volumes: [bucket] }])
    expect(refusedFields(use)).toEqual([field]);

  const peers = { connection: vi.fn<() => never>() };
  const { failure } = await orderBucketTask(
    { view: cluster.state, peers, signal: new AbortController().signal },
    { id: 1, requestId: "stored", spec: testSpec({ pool, ...exporting(bucket) }) },
    { bucket, task: { kind: "check" }, node: nodeId("red-1") },
  );
  expect(failure).toContain(`${field}: found`);
  expect(peers.connection).not.toHaveBeenCalled();
});

it.for([
  ["a volume", (data: object) => ({ volumes: { data } })],
  ["the default export", (data: object) => ({ defaults: { export: data } })],
] as const)("it goes to a server that the job's own pool trusts with it, in %s", ([, toFile]) => {
  const written = { url, endpoint, identity: true };
  const use = exporting(toBucket("export", written));
  setPool("blue", toFile(written));
  setPool("red", toFile({ url, endpoint }));
  expect(refusedFields(use)).toEqual(["endpoint"]);

  setPool("red", toFile(written));
  expect(refusedFields(use)).toEqual([]);
});

it("a refusal has the advice of a node that could export", () => {
  cluster.expire("red-1");
  cluster.register("red-2", {
    pool,
    format: FORMAT,
    volumes: [{ kind: EXPORT_KIND, missing: "dnf install rclone" }],
  });
  const spec = testSpec({ pool, ...exporting(toBucket("export", { url, identity: true })) });
  expect(exporterFaults(cluster.state, spec)[0]?.allowed).toContain("on red-2: dnf install rclone");
});
