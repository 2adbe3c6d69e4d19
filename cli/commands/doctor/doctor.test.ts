import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import { node } from "../../client/test-mesh.fixture.ts";
import { examineMesh, type MeshPicture } from "../../../scheduler/explain/examine-mesh.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const voter = {
  number: 1,
  role: "voter",
  leader: false,
  wish: "automatic",
  failureDomain: "",
  spot: false,
  state: "idle",
  match: 1,
  behind: 0,
  silentMs: 0,
} as const;
const named = (...names: string[]) => names.map((name) => ({ ...voter, name }));
const good = {
  status: { idleJobs: [], idleCpuJobs: [] },
  nodes: ["n1", "n2", "n3"].map((name) => node({ name, state: "idle", reason: "", version: "0.2.0" })),
  voters: { members: named("n1", "n2", "n3"), doing: "" },
} satisfies MeshPicture;
const with1 = (change: Parameters<typeof node>[0]) => [
  node({ name: "n1", reason: "", version: "0.2.0", ...change }),
  ...good.nodes.slice(1),
];

it("finds nothing wrong with a good mesh", () => {
  expect(examineMesh(good)).toEqual([]);
});

it.each<[string, Partial<MeshPicture>, string, RegExp]>([
  [
    "lost nodes",
    { nodes: with1({ state: "lost", reason: "no renewal" }) },
    "error",
    /n1 is lost: no renewal/,
  ],
  ["full disks", { nodes: with1({ state: "unhealthy", reason: "disk full" }) }, "error", /n1.*disk full/],
  [
    "wrong clocks",
    { nodes: with1({ state: "busy", reason: "its clock is off" }) },
    "warning",
    /clock is off/,
  ],
  [
    "versions",
    { nodes: with1({ state: "idle", version: "0.1.0" }) },
    "warning",
    /0\.1\.0 on 1, 0\.2\.0 on 2/,
  ],
  [
    "shared accounts",
    { status: { ...good.status, userIsolation: false, confinedUsers: 2 } },
    "warning",
    /user isolation is off/,
  ],
  [
    "an account that would be shared",
    { status: { ...good.status, userIsolation: false } },
    "note",
    /user isolation is off/,
  ],
  [
    "daemons that cannot isolate",
    {
      status: { ...good.status, userIsolation: true, confinedUsers: 1 },
      nodes: with1({ state: "idle", canMount: false }),
    },
    "warning",
    /not root.* on n1/,
  ],
  ["few voters", { voters: { members: named("n1"), doing: "" } }, "note", /one voter/],
  [
    "absent voters",
    { voters: { members: [...named("n1", "n2"), { ...voter, name: "n3", state: "lost" }], doing: "" } },
    "error",
    /voters are lost or unhealthy: n3 \(1 of 3\)/,
  ],
])("finds %s", (_, change, grade, what) => {
  const findings = examineMesh({ ...good, ...change });
  expect(findings).toEqual([expect.objectContaining({ grade, what: expect.stringMatching(what) as string })]);
});

it("prints what to type, and exits by the worst finding", async () => {
  const findings = [
    ...examineMesh({ ...good, nodes: with1({ state: "unhealthy", reason: "\u001B[2Jfull" }) }),
  ];
  await bench.serve({ ListFindings: (_, reply) => reply(null, { findings, checked: ["nodes"] }) });
  const ran = await bench.run(["doctor"]);
  expect(ran).toMatchObject({ exitCode: 1, stderr: "" });
  expect(ran.stdout).toBe(
    "error    node n1 is unhealthy: \\x1b[2Jfull\n         so it takes no new jobs\n         what to do: gpumesh node show n1\n\n",
  );
});

it("says where to look when no daemon answers", async () => {
  const address = await bench.serve({});
  await bench.stopServer();
  const ran = await bench.run(["doctor", "--timeout", "0", "-o", "json"]);
  expect(ran.exitCode).toBe(1);
  const { findings } = JSON.parse(ran.stdout) as { readonly findings: readonly object[] };
  expect(findings).toEqual([
    expect.objectContaining({ grade: "error", what: expect.stringContaining(address) as string }),
  ]);
});

it("checks this machine without credentials", async () => {
  const ran = await bench.run(["doctor", "--data", bench.folder]);
  expect(ran.stderr).toBe("");
  expect(ran.stdout).toMatch(/what to do: |Found no current problem in this machine/);
});
