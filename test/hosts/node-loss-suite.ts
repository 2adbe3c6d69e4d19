import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { NodeLoss, type Cut } from "./node-loss.ts";

interface NodeLossOptions {
  /** The cuts to test. */
  readonly cuts: readonly Cut[];
  /** See `NodeLoss.start`. */
  readonly image?: string;
}

/** Registers tests of jobs whose node loses touch with the others. */
export function testNodeLoss({ cuts, image }: NodeLossOptions): void {
  describe("a job whose node is cut off", () => {
    let losses: NodeLoss;
    beforeAll(async () => {
      losses = await NodeLoss.start(image);
    });
    afterAll(() => losses?.stop());

    it.each(cuts.filter((cut) => cut !== "leader only"))(
      "%s: runs again elsewhere, after every rank of the first attempt has stopped",
      async (cut) => {
        const round = await losses.round(cut);
        expect(round.startedAt).not.toBeNull();
        expect(round.overlaps).toBe(0);
      },
    );

    it("is paused, and continues in the same attempt when the node returns", async () => {
      const { silentSeconds, attempts } = await losses.outage("both ways");
      expect(silentSeconds).toBeGreaterThan(1);
      expect(attempts).toBe(1);
    });

    it("is not touched if only the leader cannot reach its node, and the node stays in the mesh", async () => {
      expect(await losses.round("leader only")).toMatchObject({ healthyKilled: false, overlaps: 0 });
    });
  });
}
