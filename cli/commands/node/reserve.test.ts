import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ReserveNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ReserveNodesRequest.ts";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import { node } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

const NOON = 1_777_636_800_000;
const reserve = ["node", "reserve", "a", "--for", "alice,workspace:vision", "--reason", "paper"];

describe("gpumesh node reserve and release", () => {
  it.each([["2026-05-01T15:00+02:00"], ["2026-05-01 13:00Z"], ["1h"], ["01:00:00"]])(
    "sends the names and the times, until %s",
    async (until) => {
      const requests: ReserveNodesRequest__Output[] = [];
      await bench.serve({
        ReserveNodes: ({ request }, reply) => {
          requests.push(request);
          reply(null, { nodes: [node({ reservation: { ...request, by: "ada" } })] });
        },
      });
      const { stdout } = await gpumesh(...reserve, "--from", "2026-05-01T12:00Z", "--until", until);
      const times = { fromMs: NOON, untilMs: NOON + 3_600_000 };
      expect(requests).toMatchObject([{ nodes: ["a"], forWhom: ["alice", "workspace:vision"], ...times }]);
      expect(stdout).toBe(
        "a is reserved from 2026-05-01T12:00:00Z until 2026-05-01T13:00:00Z for alice, workspace vision: paper\n",
      );
    },
  );

  it("prints possible mistakes, and how to undo the reservation", async () => {
    const remarks = ["no job has ever been submitted by alcie: check the spelling"];
    await bench.serve({
      ReserveNodes: (_, reply) => reply(null, { nodes: [node()], remarks }),
    });
    const { stderr } = await gpumesh(...reserve, "--until", "1h");
    expect(stderr).toBe(`Note: ${remarks[0]}\nTo undo it: gpumesh node release a\n`);
  });

  it("lets nodes take everybody's jobs again", async () => {
    await bench.serve({ ReleaseNodes: (_, reply) => reply(null, { nodes: [node()] }) });
    expect((await gpumesh("node", "release", "a")).stdout).toBe("a is no longer reserved\n");
  });

  it("says that a time lacks its time zone", async () => {
    const { stderr } = await gpumesh(...reserve, "--until", "2026-12-19 09:00");
    expect(stderr).toContain(
      '--until "2026-12-19 09:00": give a time with a time zone, such as 2026-12-19 09:00Z or 2026-12-19 09:00+01:00, or a duration',
    );
  });

  it.each([
    [[]],
    [["--until", "18:00"]],
    [["--until", "2026-02-30T09:00Z"]],
    [["--until", "2026-12-19T25:00Z"]],
    [["--until", "8h", "--from", "2026-12-19T09:00"]],
  ])("exits with 2 for %j", async (flags) => {
    expect(await gpumesh(...reserve, ...flags)).toMatchObject({ exitCode: 2, stdout: "" });
  });
});
