import { expect, it } from "vitest";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { resolve } from "../../jobfile/resolve.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { feasibility } from "../explain/feasibility.ts";
import { warnOfSeparateFolders, withSharing } from "./sharing.ts";

const ON_COPY = { code: { id: "a".repeat(64), bytes: 1, nodes: ["a"] } };

function admit(
  properties: string,
  attached: Partial<JobSpec> = ON_COPY,
  cluster = new TestCluster(),
  resumed?: JobSpec,
): JobSpec {
  const parsed = parseJobFile(`{command: ls, ${properties}}`);
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return withSharing(cluster.state, { ...resolve(parsed.job), ...attached }, resumed);
}

function registerWithoutSshfs(cluster: TestCluster, name: string, id: string): void {
  cluster.register(name, {
    volumes: [{ kind: "shared", missing: "install sshfs" }],
    machine: { id, jobsDir: "/" },
  });
}

it.each([
  "nodes: 2",
  "nodes: '1:2'",
  "nodes: 2, checkpoint: out",
  "nodes: 2, checkpoint: {path: out}",
  "nodes: 2, checkpoint: {path: out, savedBy: firstNode}",
  "nodes: 2, checkpoint: {path: /nfs/out, shared: true}",
  "nodes: 2, sharedWorkingDirectory: true, checkpoint: {path: out, savedBy: everyNode}",
])("a job on a copy with %s shares it", (properties) => {
  expect(admit(properties)).toMatchObject({ shared: true, sharedWorkingDirectory: true });
});

it.each([
  "nodes: 1",
  "nodes: 2, shared: false",
  "nodes: 2, sharedWorkingDirectory: false",
  "nodes: 2, checkpoint: {path: out, savedBy: everyNode}",
  "nodes: 2, checkpoint: $GPUMESH_JOB_TEMP/out",
  "nodes: 2, workingDirectory: /nfs",
])("a job with %s shares no copy", (properties) => {
  expect(admit(properties)).not.toHaveProperty("sharedWorkingDirectory");
});

it("a gang that starts empty shares its folder, or is told why not", () => {
  const cluster = new TestCluster();
  const decide = (properties: string) => {
    const spec = admit(properties, {}, cluster);
    return [spec.shared, warnOfSeparateFolders(spec)];
  };
  expect(decide("nodes: 2")).toEqual([true, undefined]);
  expect(decide("nodes: 2, env: {OUT: $GPUMESH_ATTEMPT_DIR}")).toEqual([true, undefined]);
  expect(decide("nodes: 2, env: {OUT: $GPUMESH_JOB_TEMP}")).toEqual([
    undefined,
    expect.stringContaining("add --shared"),
  ]);
  registerWithoutSshfs(cluster, "a", "one");
  expect(decide("nodes: 2")).toEqual([true, undefined]);
  registerWithoutSshfs(cluster, "b", "other");
  expect(decide("nodes: 2")).toEqual([true, undefined]);
  expect(feasibility(cluster.state, admit("nodes: 2", {}, cluster))).toMatchObject([
    { found: expect.stringContaining("install sshfs"), allowed: expect.stringContaining("--no-shared") },
  ]);
  expect(feasibility(cluster.state, admit("nodes: 2, shared: false", {}, cluster))).toEqual([]);
  expect(decide("nodes: 2, shared: false")).toEqual([false, undefined]);
  expect(decide("nodes: 2, checkpoint: out")).toEqual([true, undefined]);
});

it.each([
  ["aws", undefined],
  ["local", true],
])(
  "a gang that starts empty shares its folder in a pool of %s without machines",
  (provider, onOneMachine) => {
    const { mesh, nodes } = new TestCluster().state;
    const view = { mesh, nodes, cloud: { plans: new Map([["rent", { provider }]]) } } as unknown as StateView;
    const spec = withSharing(view, { ...admit("pool: rent", {}), nodeCount: 2 });
    expect([spec.shared, spec.onOneMachine]).toEqual([true, onOneMachine]);
    expect(warnOfSeparateFolders(spec)).toBeUndefined();
  },
);

it("a gang that enters a folder of its nodes shares no other", () => {
  const toolkit = { kind: "customToolkit", commandLine: "cd '/nfs' 2>/dev/null; ls" } as const;
  const spec = admit("nodes: 2", { toolkit });
  expect([spec.shared, warnOfSeparateFolders(spec)]).toEqual([undefined, undefined]);
});

const SHARED = { shared: true, sharedWorkingDirectory: true } as const;

it.each([
  [{}, {}, undefined],
  [{ shared: false }, {}, false],
  [{}, { ...SHARED, fromPool: { shared: true } }, undefined],
  [{}, SHARED, true],
  [SHARED, { shared: false, fromPool: { shared: false } }, true],
  [{ sharedWorkingDirectory: true }, {}, true],
  [{ nodeCount: 1 }, {}, true],
] as const)("after a gang with %j, one that resumes it with %j has shared: %s", (stored, own, shared) => {
  const resumed = { ...admit("checkpoint: out"), nodeCount: 2, ...stored };
  const spec = admit("nodes: 2, checkpoint: out", { ...ON_COPY, ...own }, new TestCluster(), resumed);
  expect([spec.shared, spec.sharedWorkingDirectory, spec.fromPool]).toEqual([
    shared,
    shared || undefined,
    undefined,
  ]);
});

it("the export of a gang that shares has one tree", () => {
  expect(admit("nodes: 2, export: 's3://models/a'").export?.merge).toBe(true);
});

it("a gang does without sshfs only while its pool is one machine", () => {
  const cluster = new TestCluster();
  for (const name of ["a", "b"]) registerWithoutSshfs(cluster, name, "one");
  const spec = admit("nodes: 2", ON_COPY, cluster);
  expect(spec.onOneMachine).toBe(true);
  registerWithoutSshfs(cluster, "c", "other");
  expect(withSharing(cluster.state, spec).onOneMachine).toBeUndefined();
});
