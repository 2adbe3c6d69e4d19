import { expect, it } from "vitest";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { resolve } from "../../jobfile/resolve.ts";
import { jobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Principal } from "../../model/users/principal.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { Admission } from "./admission.ts";

const SCORE = "python3 score.py >scores.csv";

/** The faults of a job that runs this command on each of two nodes. */
function submit(command: string, properties: object = {}, stored: Partial<JobSpec> = {}): string {
  const cluster = new TestCluster();
  for (const name of ["a", "b", "c"])
    cluster.register(name, { volumes: [{ kind: "shared" }], machine: { id: "one", jobsDir: `/${name}` } });
  const parsed = parseJobFile(JSON.stringify({ command, nodes: 2, everyNode: true, ...properties }));
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  const ada = { name: "ada", role: "owner", credential: { kind: "admin" } } as Principal;
  const verdict = new Admission(cluster.state, ada, cluster.now).submit(
    { ...resolve(parsed.job), ...stored },
    [],
  );
  return verdict.kind === "admitted" ? "" : JSON.stringify(verdict);
}

it.each([
  "python3 train.py >train.log 2>&1",
  "python3 train.py >/dev/null",
  "python3 score.py scores.csv >&2",
  "python3 score.py >>scores.csv",
  "python3 score.py >scores-$GPUMESH_NODE_INDEX.csv",
  'python3 score.py >"out/$(hostname).csv"',
  'sh -c "python3 score.py >$HOSTNAME.csv"',
  "python3 score.py >$TMPDIR/scores.csv",
  "python3 score.py >/scratch/scores.csv",
  "python3 score.py >~/scores.csv",
  "python3 score.py <items.csv",
  "python3 score.py --out scores.csv --filter 'a >b.csv'",
  "python3 show.py >config.json",
  "torchrun score.py >scores.csv",
])("runs %s on each node of a shared folder", (command) => {
  expect(submit(command)).toBe("");
});

it.each([
  { shared: true },
  { shared: false },
  { sharedWorkingDirectory: true },
  { nodes: 1 },
  { everyNode: undefined },
  { everyNode: undefined, launcher: "ray" },
  { workdir: "/scratch/run" },
])("lets a job with %j redirect to a table", (properties) => {
  expect(submit(SCORE, properties)).toBe("");
});

it("reruns a stored job that redirects to a table", () => {
  const stored = {
    shared: true,
    sharedWorkingDirectory: true,
    fromPool: { shared: true },
    rerunOf: jobId(1),
  };
  expect(submit(SCORE, {}, stored as Partial<JobSpec>)).toBe("");
});

it.each([
  SCORE,
  "python3 score.py > 'out/scores.csv' 2>errors.log",
  "mkdir -p out && python3 score.py | sort 1>./out/scores.tsv",
  "for part in a b; do python3 score.py $part; done >|scores.jsonl",
  "python3 score.py &>scores.csv",
  "python3 score.py >& scores.csv",
  `timeout 1h bash -c '${SCORE}'`,
])("refuses %s, and names the ways out", (command) => {
  expect(submit(command)).toMatch(/scores\.\w+ on each node.*--no-shared.*--shared/);
});

it.each<[string, object, Partial<JobSpec>]>([
  ["a default of the pool", { shared: true }, { fromPool: { shared: true } }],
  ["a range of nodes", { nodes: "1:2" }, {}],
  [
    "components",
    {
      command: undefined,
      nodes: undefined,
      everyNode: undefined,
      components: { main: { command: "serve" }, score: { command: SCORE, nodes: 2, everyNode: true } },
    },
    {},
  ],
])("refuses it also with %s", (_, properties, stored) => {
  expect(submit(SCORE, properties, stored)).toMatch(/scores\.csv on each node/);
});
