import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Supervisor } from "./supervisor.ts";

let dir: string;
let supervisor: Supervisor;
const pids = (): readonly number[] =>
  existsSync(join(dir, "data/pids"))
    ? readFileSync(join(dir, "data/pids"), "utf8").trim().split("\n").map(Number)
    : [];
const isAlive = (pid: number): boolean => existsSync(`/proc/${pid}`);

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "gm-supervisor-"));
  mkdirSync(join(dir, "data"));
  // Its arguments are: run --data FOLDER.
  const program = '#!/bin/sh\necho "$1 $2 says hello"\necho $$ >>"$3/pids"\nexec sleep 1000\n';
  writeFileSync(join(dir, "program"), program, { mode: 0o755 });
  const settings = {
    program: join(dir, "program"),
    data: join(dir, "data"),
    compileCache: join(dir, "cache"),
  };
  supervisor = new Supervisor(join(dir, "service"), settings);
});
afterEach(async () => {
  await supervisor.stop();
  await supervisor.remove();
  rmSync(dir, { recursive: true });
});

it("starts the daemon again when it has ended, and counts that", async () => {
  expect(await supervisor.state()).toEqual({ kind: "absent" });
  await supervisor.install();
  expect(await supervisor.state()).toEqual({ kind: "stopped" });
  await supervisor.start();
  await supervisor.start();
  await expect.poll(pids).toHaveLength(1);
  const [first = 0] = pids();
  expect(await supervisor.state()).toEqual({ kind: "running", restarts: 0 });
  process.kill(first, "SIGKILL");
  await expect.poll(pids).toHaveLength(2);
  expect(await supervisor.state()).toEqual({ kind: "running", restarts: 1 });
  expect(await supervisor.endOfLog()).toBe("run --data says hello\nrun --data says hello");
});

// Jobs pause 6 s after their daemon has ended.
it("makes no pause before the first restart, and longer ones before the next", () => {
  writeFileSync(join(dir, "sleep"), `#!/bin/sh\necho "pause $1" >>${dir}/events\n`, { mode: 0o755 });
  const program = `#!/bin/sh\necho start >>${dir}/events\n[ $(grep -c start ${dir}/events) -lt 4 ] || exit 77\n`;
  writeFileSync(join(dir, "program"), program);
  const words = [join(import.meta.dirname, "supervise.sh"), dir, join(dir, "program"), join(dir, "data")];
  execFileSync("/bin/sh", words, { env: { PATH: `${dir}:/usr/bin:/bin` } });
  expect(readFileSync(join(dir, "events"), "utf8")).toBe("start\nstart\npause 1\nstart\npause 2\nstart\n");
});

it("ends the daemon with the service, also while it waits between two starts", async () => {
  await supervisor.install();
  await supervisor.start();
  await expect.poll(pids).toHaveLength(1);
  await supervisor.stop();
  expect(pids().filter(isAlive)).toEqual([]);
  expect(await supervisor.state()).toEqual({ kind: "stopped" });

  writeFileSync(join(dir, "program"), "#!/bin/sh\nexit 1\n");
  await supervisor.start();
  await expect
    .poll(() => supervisor.state())
    .toSatisfy((state) => state.kind === "running" && state.restarts >= 2);
  await supervisor.stop();
  expect(await supervisor.state()).toEqual({ kind: "stopped" });
});

it("starts the program anew that has taken the old one's place, and counts from 0", async () => {
  await supervisor.install();
  await supervisor.restart();
  await expect.poll(pids).toHaveLength(1);
  process.kill(pids()[0] ?? 0, "SIGKILL");
  await expect.poll(pids).toHaveLength(2);
  await supervisor.restart();
  expect(await supervisor.state()).toEqual({ kind: "running", restarts: 0 });
  await expect.poll(pids).toHaveLength(3);
  expect(pids().filter(isAlive)).toHaveLength(1);
});

it("lets a daemon rest that the mesh refuses for good, until the next start", async () => {
  await supervisor.install();
  writeFileSync(join(dir, "program"), '#!/bin/sh\necho $$ >>"$3/pids"\nexit 77\n');
  await supervisor.start();
  await expect.poll(() => supervisor.state()).toEqual({ kind: "stopped" });
  expect(pids()).toHaveLength(1);
});

it("ends a daemon that has only just started", async () => {
  await supervisor.install();
  for (let round = 0; round < 20; round += 1) {
    await supervisor.start();
    await supervisor.stop();
  }
  expect(pids().filter(isAlive)).toEqual([]);
});
