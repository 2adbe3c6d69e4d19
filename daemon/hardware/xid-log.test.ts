import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { sampleDocument } from "./nvidia-smi-parser/testing/sample-document.ts";
import { parseNvidiaSmiQuery } from "./nvidia-smi-parser/parse-query.ts";
import { withXids } from "./nvidia-smi-parser/xid.ts";
import { XidLog } from "./xid-log.ts";

/** The time of each line is its index. */
function logOf(lines: readonly string[], file: string): XidLog {
  let at = 0;
  const readNew = (take: (message: string, at: number) => void): void => {
    for (const line of lines.slice(at)) take(line, at++);
  };
  return new XidLog({ readNew, close: () => {} }, file);
}

it("a reset clears the earlier errors of its GPU, also for the next daemon", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, "resets.json");
  const error = "NVRM: Xid (PCI:0000:06:00): 48, DBE";
  const lines = [error, error.replace("06", "07")];
  const log = logOf(lines, file);
  expect(log.read()).toHaveLength(2);
  await log.noteReset(["00000000:06:00.0"], 1);
  lines.push(error);
  for (const each of [log, logOf(lines, file)]) expect(each.read().map(({ at }) => at)).toEqual([1, 2]);
});

it("a fatal error of an NVSwitch is shown with the GPUs", () => {
  const lines = ["20009, Non-fatal, Link 28 RX Short Error Rate", "20034, Fatal, Link 12 LTSSM Fault Up"].map(
    (text) => `nvidia-nvswitch0: SXid (PCI:0000:c3:00.0): ${text}`,
  );
  const { gpus } = withXids(parseNvidiaSmiQuery(sampleDocument([{}])), logOf(lines, "/dev/null").read());
  expect(gpus[0]?.health).toEqual({ verdict: "degraded", reasons: [expect.stringContaining("SXid 20034")] });
});
