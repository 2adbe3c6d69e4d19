import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import type { CommandExit } from "../../executor/executor.ts";
import { cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { reportedExit } from "./command-exit.ts";
import { PartSecrets } from "./part-secrets.ts";

const NONE = new PartSecrets({ environment: [] });
const exit: CommandExit = {
  code: 127,
  signal: null,
  endedBy: "itself",
  startedAtMs: 0,
  endedAtMs: 1,
  reason: null,
};

afterEach(cleanUp);

it.each<[string, Partial<CommandExit>, string, string | null]>([
  ["a shell's message", {}, "a warning\nsh: 1: trian: not found\n", "sh: 1: trian: not found"],
  [
    "above more text",
    { code: 126 },
    "sh: 1: ./a: Permission denied\n-----\nmpirun ends\n",
    "sh: 1: ./a: Permission denied",
  ],
  ["no message about it", {}, "bye\n", null],
  ["a failure of the program's own", { code: 1 }, "no space\n--\n", "no space"],
  ["a crash", { code: 139, signal: "SIGSEGV" }, "loading\n", "ended by SIGSEGV: loading"],
  ["an end from outside", { endedBy: "stopped" }, "x: not found\n", null],
  ["a known reason", { reason: "cannot enter /x" }, "x: not found\n", "cannot enter /x"],
])("explains a command that failed: %s", async (_, change, stderr, reason) => {
  const stderrPath = join(temporaryFolder(), "stderr.txt");
  writeFileSync(stderrPath, `${"x".repeat(10_000)}\n${stderr}`);
  const reported = await reportedExit(
    "task-0",
    { ...exit, ...change },
    { stderrPath, owner: null },
    true,
    NONE,
  );
  expect(reported.reason).toBe(reason);
});

it.each([
  ["masked, once the order has its value", { KEY: "made-up-key" }, "no ***********"],
  ["not quoted, if the order has no value", null, null],
])("after a restart of the daemon, output with a secret is %s", async (_, values, reason) => {
  const log = { stderrPath: join(temporaryFolder(), "stderr.txt"), owner: null };
  writeFileSync(log.stderrPath, "no made-up-key\n");
  const secrets = new PartSecrets({ environment: [], secrets: [{ name: "KEY", sealed: "" }] });
  const reported = reportedExit("task-0", { ...exit, code: 1 }, log, true, secrets);
  secrets.tell(values && { values, fault: "", registryPassword: "", volumes: {} });
  expect((await reported).reason).toBe(reason);
});

it("gives no reason if the file does not exist", async () => {
  expect(
    await reportedExit("task-0", exit, { stderrPath: "/no/such/file", owner: null }, true, NONE),
  ).toEqual({
    command: "task-0",
    code: 127,
    endedBy: "itself",
    reason: null,
  });
});
