import { execFileSync } from "node:child_process";
import { linkSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { cleanUp as endTests, temporaryFolder } from "../../testing/agent.fixture.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import { cleanUp } from "./clean-up.ts";

afterEach(endTests);

const fail = (line: string): void => expect.fail(line);

it("leaves only what the job has written", async () => {
  const folder = temporaryFolder();
  for (const name of ["code/data", "code/results", "tmp/ray", "work"])
    mkdirSync(join(folder, name), { recursive: true });
  for (const name of ["code/train.py", "code/data/sent", "tmp/ray/log", "work/own"])
    writeFileSync(join(folder, name), "");
  linkSync(join(folder, "code/train.py"), join(folder, "code/data/linked.py"));
  writeFileSync(unpackedMark(join(folder, "code")), "");
  // The job may give its file an old date, as cp -p does.
  writeFileSync(join(folder, "code/results/model.pt"), "trained");
  // File times advance in ticks, and no job starts within the tick of its mark.
  const { ctimeMs: markedMs } = statSync(unpackedMark(join(folder, "code")));
  do execFileSync("touch", ["-d", "2001-01-01", join(folder, "code/results/model.pt")]);
  while (statSync(join(folder, "code/results/model.pt")).ctimeMs <= markedMs);
  await cleanUp(folder, "tmp", undefined, fail);
  const left = readdirSync(folder, { recursive: true, encoding: "utf8" }).toSorted();
  expect(left).toEqual([
    "code",
    "code.unpacked",
    "code/results",
    "code/results/model.pt",
    "work",
    "work/own",
  ]);
});

it("leaves a copy as it is that was never complete", async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, "code"));
  writeFileSync(join(folder, "code/unknown"), "");
  await cleanUp(folder, "tmp", undefined, fail);
  expect(readdirSync(join(folder, "code"))).toEqual(["unknown"]);
});

it("removes read-only folders from the temporary files of a user who is not root", async () => {
  const folder = temporaryFolder();
  const user = process.getuid?.() === 0 ? "nobody" : undefined;
  execFileSync("sh", ["-c", "mkdir -p tmp/cache && touch tmp/cache/module && chmod 555 tmp/cache"], {
    cwd: folder,
  });
  if (user !== undefined) execFileSync("chown", ["-R", user, folder]);
  await cleanUp(folder, "tmp", user, fail);
  expect(readdirSync(folder)).toEqual([]);
});
