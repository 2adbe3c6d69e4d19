import { expect, it } from "vitest";
import { nodeId } from "../model/ids.ts";
import { decideDeletion } from "./artifacts/gate.ts";
import { CatalogueLookup } from "./artifacts/lookup.ts";
import { keepsContent } from "./artifacts/plan.fixture.ts";
import { listWarnings } from "./job-warnings.ts";
import { chooseCheckpoint } from "./resume-choice.ts";
import { runningJob } from "./testing/checkpoint.fixture.ts";

const tree = (digit: string, ...nodes: string[]) => [{ id: digit.repeat(64), bytes: 1, nodes }];

/** The job runs on dev1. A save with a letter is too large for dev2, which gets only its directory. */
function training(...saves: string[]) {
  const { cluster, job } = runningJob();
  for (const [digit = "", letter] of saves) {
    const copies = letter
      ? { parts: tree(digit, "dev1"), directoryParts: tree(letter, "dev1", "dev2") }
      : { parts: tree(digit, "dev1", "dev2") };
    const snapshot = { generation: Number(digit) + 1, kind: "marked" } as const;
    const step = { name: digit, at: cluster.now, attempt: 1, snapshot, ...copies };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  }
  const chosen = (id: number) => chooseCheckpoint(cluster.state, cluster.job(id))?.parts[0]?.id[0];
  const resume = () => {
    cluster.cancel(job);
    if (cluster.job(job).state.kind === "terminating") cluster.stop(job);
    return cluster.submit({ ...cluster.job(job).spec, resumes: { job, first: job } });
  };
  const kept = (digits: string) =>
    digits.replaceAll(/./g, (one) =>
      keepsContent(cluster.state, "dev2", one.repeat(64), cluster.now) ? one : "",
    );
  return { cluster, job, chosen, resume, kept };
}

it("a partial copy retires no older whole checkpoint, to which a restart goes back", () => {
  const { cluster, job, chosen, kept } = training("1", "2a", "3b", "4c", "5d");
  expect(kept("1")).toBe("1");
  cluster.lose("dev1");
  expect(chosen(job)).toBe("1");
});

it("a partial copy permits no scale-down", () => {
  const { cluster } = training("1a");
  const verdict = decideDeletion(new CatalogueLookup(cluster.state, cluster.now), nodeId("dev1"), {
    kind: "scaleDown",
  });
  expect(verdict).toMatchObject({
    kind: "keep",
    why: expect.stringContaining("last copy of the checkpoint"),
  });
});

it("a job whose node reboots waits for its whole checkpoint", () => {
  const { cluster, job, chosen } = training("1a");
  cluster.lose("dev1");
  expect([cluster.job(job).state.kind, chosen(job)]).toEqual(["queued", "1"]);
  cluster.register("dev1");
  expect(chosen(job)).toBe("1");
});

it("a resume takes the whole checkpoint while its node is there, and waits for that later", () => {
  const { cluster, chosen, resume } = training("1a");
  const next = resume();
  cluster.lose("dev1");
  expect([chosen(next), listWarnings(cluster.state, cluster.job(next))]).toEqual(["1", []]);
});

it("a resume prefers an older whole checkpoint to a partial copy", () => {
  const { cluster, chosen, resume } = training("1", "2a");
  cluster.lose("dev1");
  expect(chosen(resume())).toBe("1");
});

it("a resume takes the newest partial copy if no whole save is left, and says what it lacks", () => {
  const { cluster, chosen, resume } = training("1a", "2b");
  cluster.lose("dev1");
  const next = resume();
  expect(chosen(next)).toBe("b");
  cluster.run(next, "dev2");
  expect(listWarnings(cluster.state, cluster.job(next))).toEqual([
    expect.stringContaining("without the files beside out"),
  ]);
});

it("a partial copy stays as long as its checkpoint, also after the job's end", () => {
  const { cluster, job, kept } = training("1a", "2b", "3c");
  expect(kept("abc")).toBe("bc");
  cluster.cancel(job);
  cluster.stop(job);
  cluster.skip(400 * 86_400_000);
  expect(kept("abc")).toBe("c");
});
