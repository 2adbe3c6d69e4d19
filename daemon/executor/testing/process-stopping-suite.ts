import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { bootClockMs } from "../boot-clock.ts";
import type { CommandSpec, PartHandle } from "../executor.ts";
import { until, type ProcessHarness } from "./process-executor-harness.ts";
import { ProcessExecutor } from "../process-executor.ts";
import { liveProcess, sendSignal } from "../processes/processes.ts";

/** Reports that it is ready, and on TERM saves its work for 1.5 s, or `slowly` for 10 minutes, printing meanwhile. */
const SAVER = `
import signal, sys, time
def save(*_):
    for step in range(6000 if "slowly" in sys.argv else 15):
        print("saving", step, flush=True)
        if "reads" in sys.argv: assert sys.stdin.read(100_000)
        time.sleep(0.1)
    print("saved", flush=True)
    sys.exit(3 if "badly" in sys.argv else 0)
signal.signal(signal.SIGTERM, save)
print("ready", flush=True)
while True: time.sleep(0.1)
`;

/** Like torchrun, it passes TERM on to its rank. It exits with the rank's code, or with `waits` waits for other nodes. */
const LAUNCHER = `
import os, signal, subprocess, sys, time
rank = subprocess.Popen(sys.argv[1:], env={**os.environ, "TORCHELASTIC_RUN_ID": "none"})
def stop(*_):
    if rank.returncode is not None: sys.exit(1)
    print("passed on", flush=True)
    rank.terminate()
signal.signal(signal.SIGTERM, stop)
code = rank.wait()
time.sleep(1000 if "waits" in sys.argv else 1)
sys.exit(code)
`;

/** Like a loader of PyTorch, it forks a worker that catches these signals, and fails if that ends first. */
const LOADER = `
import os, signal, sys, time
signal.signal(signal.SIGTERM, lambda *_: os._exit(1))
ready, tell = os.pipe()
if os.fork() == 0:
    for number in (signal.SIGBUS, signal.SIGFPE, signal.SIGSEGV): signal.signal(number, lambda *_: None)
    os.write(tell, b".")
    time.sleep(1000)
os.read(ready, 1)
signal.signal(signal.SIGCHLD, lambda *_: os._exit(1))
exec(open("save.py").read())
`;

const POOL = `
import os, signal, time
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
if os.fork() == 0: time.sleep(1000)
exec(open("save.py").read())
`;

/** With `catches`, it closes its port at TERM, and takes a second to exit. Like Node.js, it does not ignore QUIT after `&`. */
const SERVER = `
import os, signal, socket, sys, time
signal.signal(signal.SIGQUIT, signal.SIG_DFL)
port = socket.create_server("socket", family=socket.AF_UNIX) if "unix" in sys.argv else socket.create_server(("127.0.1.1" if "host" in sys.argv else "127.0.0.1", 0))
if "catches" in sys.argv: signal.signal(signal.SIGTERM, lambda *_: (port.close(), time.sleep(1), os._exit(0)))
os.symlink(str(port.getsockname()[1]), "port")
if "stays" in sys.argv: kept = port.accept()
while True: port.accept()[0].sendall(b"42")
`;

/** It goes on after a failed request. With `catches`, it makes 15 more requests after TERM, or `slowly` 90. With `stays`, it keeps a connection. With `starts`, the server is its child. */
const CLIENT = `
import os, signal, socket, subprocess, sys, time
left = [1e9]
if "starts" in sys.argv: subprocess.Popen(["timeout", "900"] * ("wrapped" in sys.argv) + ["python3", "serve.py", *sys.argv[1:]])
if "catches" in sys.argv: signal.signal(signal.SIGTERM, lambda *_: left.insert(0, 90 if "slowly" in sys.argv else 15))
if "listens" in sys.argv: port = socket.create_server(("127.0.0.1", 0))
while not os.path.islink("port"): time.sleep(0.05)
def connect():
    line = socket.socket(socket.AF_UNIX if "unix" in sys.argv else socket.AF_INET)
    line.connect("socket" if "unix" in sys.argv else ("127.0.1.1" if "host" in sys.argv else "127.0.0.1", int(os.readlink("port"))))
    return line
def ask():
    with connect() as line: line.recv(2)
if "stays" in sys.argv: kept = connect()
ask()
print("ready", flush=True)
while left[0] > 0:
    try: ask()
    except OSError: print("no answer", flush=True)
    left[0] -= 1
    time.sleep(0.1)
print("saved", flush=True)
`;

/** Like a script with vLLM, it needs a child of multiprocessing that ends at TERM. Arguments: start method, child's name, seconds. */
const ENGINE = `
import multiprocessing, os, signal, sys, time
def serve(pipe):
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    with open("/proc/self/comm", "w") as name: name.write(sys.argv[2])
    pipe.send(0)
    time.sleep(1000)
def save(*_):
    time.sleep(float(sys.argv[3]))
    print("saved" if engine.is_alive() else "no answer", flush=True)
    os._exit(0)
if __name__ == "__main__":
    ours, theirs = multiprocessing.Pipe()
    engine = multiprocessing.get_context(sys.argv[1]).Process(target=serve, args=(theirs,))
    engine.start()
    ours.recv()
    signal.signal(signal.SIGTERM, save)
    print("ready", flush=True)
    time.sleep(1000)
`;

/** It catches TERM, and only waits for the saver that it has forked, or with `execs` started. Ranks listen. */
const DEAF_DRIVER = `
import os, signal, socket, sys
signal.signal(signal.SIGTERM, lambda *_: None)
if os.fork(): os.wait(), os._exit(0)
if "execs" in sys.argv: os.execlp("python3", "python3", "save.py")
if "listens" in sys.argv: port = socket.create_server(("127.0.0.1", 0))
exec(open("save.py").read())
`;

/** Like `pixi run`, it catches TERM only to pass it on. */
const WRAPPER = `
import signal, subprocess, sys
with open("/proc/self/comm", "w") as name: name.write("pixi")
signal.signal(signal.SIGTERM, lambda *_: child.terminate())
child = subprocess.Popen(sys.argv[1:])
sys.exit(child.wait())
`;

/** Two of these meet before they save, as ranks do. Each needs a TERM of its own. With `store`, the second calls the first. */
const RANK = `
import os, signal, socket, sys, time
port = socket.create_server(("127.0.0.1", 0))
if "cuda" in sys.argv:
    driver = socket.create_server(f"\\0cuda-uvmfd-{port.getsockname()[1]}", family=socket.AF_UNIX)
    inner = socket.socket(socket.AF_UNIX)
    inner.connect(driver.getsockname())
if "queue" in sys.argv:
    import multiprocessing.resource_sharer
    multiprocessing.resource_sharer.DupFd(0)
if "store" in sys.argv and sys.argv[1] == "0":
    os.symlink(str(port.getsockname()[1]), "store")
    port.accept()[0].close()
    line = port.accept()
elif "store" in sys.argv:
    while not os.path.islink("store"): time.sleep(0.05)
    for _ in range(2): line = socket.create_connection(("127.0.0.1", int(os.readlink("store"))))
def meet(place):
    os.mkdir(place + sys.argv[1])
    while not (os.path.exists(place + "0") and os.path.exists(place + "1")): time.sleep(0.05)
signal.signal(signal.SIGTERM, lambda *_: (meet("stop"), print("saved", flush=True), os._exit(0)))
meet("start")
print("ready", flush=True)
time.sleep(1000)
`;

/** At TERM, it goes on until the first of the ranks has saved. */
const SIDECAR = `
import os, signal, sys, time
signal.signal(signal.SIGTERM, lambda *_: None)
if "ranks" in sys.argv: os.mkdir("up")
else: os.mkdir("start1"), os.mkdir("stop1")
while not os.path.exists("stop0"): time.sleep(0.05)
`;

/** Registers the tests for commands that have work to save when they are told to stop. */
export function testStopping(open: () => ProcessHarness): void {
  describe("a command that is told to stop", () => {
    let harness: ProcessHarness;
    let part: PartHandle;
    let save: string;

    beforeEach(async () => {
      harness = open();
      part = await harness.openPart();
      writeFileSync(join(harness.root, "save.py"), SAVER);
      writeFileSync(join(harness.root, "launch.py"), LAUNCHER);
      writeFileSync(join(harness.root, "load.py"), LOADER);
      writeFileSync(join(harness.root, "pool.py"), POOL);
      writeFileSync(join(harness.root, "serve.py"), SERVER);
      writeFileSync(join(harness.root, "ask.py"), CLIENT);
      writeFileSync(join(harness.root, "engine.py"), ENGINE);
      writeFileSync(join(harness.root, "deaf.py"), DEAF_DRIVER);
      writeFileSync(join(harness.root, "wrap.py"), WRAPPER);
      writeFileSync(join(harness.root, "rank.py"), RANK);
      writeFileSync(join(harness.root, "sidecar.py"), SIDECAR);
      writeFileSync(
        join(harness.root, "fork.py"),
        'import os\nos.wait() if os.fork() else exec(open("save.py").read())',
      );
      writeFileSync(
        join(harness.root, "drive.py"),
        "import subprocess, sys\nsubprocess.run(sys.argv[1:])\nprint('went on')",
      );
      writeFileSync(join(harness.root, "finetune_llama_lora"), '#!/bin/sh\n"$@"\necho went on\n', {
        mode: 0o755,
      });
      save = "python3 save.py";
    });

    afterEach(async () => {
      await harness.close();
    });

    const start = async (script: string): Promise<CommandSpec> => {
      const command = harness.shellCommand("task-0", script);
      await harness.startReady(part, command);
      return command;
    };
    const saves = (command: CommandSpec): number => harness.output(command).match(/^saved$/gm)?.length ?? 0;
    const withServer = (line: string): string =>
      line.replace("SERVE", "python3 serve.py").replace("ASK", "python3 ask.py");

    it("does not run between a freeze and a stop without grace period", async () => {
      const script = "trap 'exit 7' TERM; echo ready; until [ -e go ]; do :; done; echo went on";
      const commands = ["task-0", "task-1"].map((name) => harness.shellCommand(name, script));
      for (const command of commands) await harness.startReady(part, command);
      await harness.executor.freeze(part, 600_000, { untilStop: true });
      writeFileSync(join(harness.root, "go"), "");
      await harness.executor.endPart(part, 0);
      for (const command of commands) {
        expect(await harness.executor.wait(part, command.name)).toMatchObject({ code: 137 });
        expect(harness.output(command)).not.toContain("went on");
      }
    });

    it.each([
      { how: "under a shell", line: "SAVE; echo went on", savers: [0] },
      { how: "that fails under a shell", line: "SAVE badly; echo went on", savers: [3], code: 3 },
      { how: "in place of the shell", line: "exec SAVE", savers: [0] },
      { how: "printing to another program", line: "SAVE badly | cat", savers: [3], code: 3 },
      { how: "in the background", line: "SAVE & wait", savers: [0] },
      { how: "in a session of its own", line: "setsid --wait SAVE", savers: [0] },
      { how: "under timeout", line: "timeout 900 SAVE; echo went on", savers: [0] },
      { how: "under a script of any name", line: "./finetune_llama_lora SAVE", savers: [0] },
      { how: "under a driver", line: "python3 drive.py SAVE badly", savers: [3], code: 3 },
      { how: "under a wrapper that passes TERM on", line: "python3 wrap.py SAVE", savers: [0] },
      { how: "beside a loader's worker", line: "python3 load.py; echo went on", savers: [0] },
      {
        how: "beside a worker of its pool",
        line: "python3 pool.py; echo went on",
        savers: [0, "unknown"],
        code: 143,
      },
      { how: "in a fork with faulthandler", line: "python3 -X faulthandler fork.py", savers: [0] },
      {
        how: "under a trap on EXIT",
        line: "bash -c 'trap : EXIT; SAVE; echo went on'",
        savers: [143, "unknown"],
        code: 143,
      },
      { how: "under a launcher", line: "exec python3 launch.py SAVE", savers: [0] },
      {
        how: "under a launcher in a shell",
        line: "python3 launch.py SAVE badly; echo went on",
        savers: [3],
        code: 3,
      },
      {
        how: "under a launcher that stays",
        line: "exec python3 launch.py SAVE waits",
        savers: ["unknown"],
        code: 1,
      },
      {
        how: "under a shell that has a trap",
        line: "trap 'exit 7' TERM; SAVE",
        savers: ["unknown", 7],
        code: 7,
      },
      {
        how: "under timeout and a trap",
        line: "trap 'exit 7' TERM; timeout 900 SAVE & wait",
        savers: ["unknown", 0],
        code: 7,
      },
    ])("gets a grace period $how, and ends with it", async ({ line, savers, code = 0 }) => {
      const command = await start(line.replace("SAVE", save));
      expect(await harness.executor.endPart(part, 600_000)).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(1);
      expect(harness.output(command)).not.toMatch(/went on|passed on/);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code, savers, endedBy: "stopped" });
    });

    it.each([
      "SERVE catches & ASK",
      "SERVE catches & ASK listens",
      "SERVE catches & ASK & wait",
      "SERVE catches & python3 launch.py ASK",
      "SERVE catches & sleep 1000 | ASK",
      "{ SERVE catches & ASK; } | cat",
      "SERVE catches & trap 'kill $!' TERM; ASK",
    ])("lets no client without a handler outlive its server: %s", async (line) => {
      const command = await start(withServer(line));
      expect(await harness.executor.endPart(part, 600_000)).toEqual({ kind: "gone" });
      expect(harness.output(command)).not.toContain("no answer");
    });

    it.each([
      "SERVE & ASK catches",
      "timeout 900 SERVE & ASK catches",
      "python3 drive.py SERVE & python3 drive.py ASK catches",
      "SERVE & ASK catches listens",
      "SERVE unix & ASK unix catches listens",
      "SERVE catches & ASK catches",
      "SERVE catches & ASK catches listens",
      "SERVE unix catches stays & ASK unix catches stays",
      "SERVE unix catches & ASK unix catches",
      "ASK starts catches",
      "ASK starts unix catches",
      "ASK starts wrapped catches",
      "SERVE host & ASK host catches listens",
      "SERVE host catches & ASK host catches",
      "SERVE catches & ASK catches & wait",
      "SERVE catches & python3 launch.py ASK catches listens & wait",
      "python3 engine.py fork python3 1",
      "python3 engine.py spawn python3 1",
    ])("keeps what serves a saver until that has ended: %s", async (line) => {
      const command = await start(withServer(line));
      expect(await harness.executor.endPart(part, 600_000)).toEqual({ kind: "gone" });
      expect(harness.output(command)).not.toContain("no answer");
      expect(saves(command)).toBe(1);
    });

    it("keeps a server that is in use beyond half of the grace period", async () => {
      const command = await start(withServer("SERVE catches & ASK catches slowly"));
      await harness.executor.endPart(part, 16_000);
      expect(harness.output(command)).not.toContain("no answer");
      expect(saves(command)).toBe(1);
    });

    it.each([
      ["RANK 0 & RANK 1", 2],
      ["RANK 0 store & RANK 1 store & wait", 2],
      ["python3 sidecar.py ranks & until [ -e up ]; do sleep 0.1; done; RANK 0 store & RANK 1 store", 2],
      ["RANK 0 & python3 sidecar.py & wait", 1],
      ["python3 sidecar.py & RANK 0 cuda", 1],
      ["python3 sidecar.py & RANK 0 queue", 1],
    ])("signals a saver at once that listens, but serves no other program: %s", async (line, count) => {
      const command = await start(line.replaceAll("RANK", "python3 rank.py"));
      await harness.executor.endPart(part, 600_000);
      expect(saves(command)).toBe(count);
    });

    it("keeps the engine of vLLM beyond half of the grace period, and does not count its code", async () => {
      const command = await start("python3 engine.py spawn VLLM::EngineCore 9");
      await harness.executor.endPart(part, 16_000);
      expect(saves(command)).toBe(1);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ savers: [0] });
    });

    it.each(["execs", "listens", "listens & wait"])(
      "signals a saver at once below a driver that keeps TERM to itself: %s",
      async (words) => {
        const command = await start(`python3 deaf.py ${words}`);
        await harness.executor.endPart(part, 600_000);
        expect(saves(command)).toBe(1);
      },
    );

    it("leaves half of the grace period to a worker that is what really saves", async () => {
      const command = await start("python3 deaf.py");
      await harness.executor.endPart(part, 12_000);
      expect(saves(command)).toBe(1);
    });

    it.each(["SAVE | cat | cat", "mkfifo pipe; cat pipe & SAVE >pipe", "yes | cat | SAVE reads"])(
      "keeps the pipes of a saver flowing: %s",
      async (line) => {
        const command = await start(line.replace("SAVE", save));
        expect(await harness.executor.endPart(part, 600_000)).toEqual({ kind: "gone" });
        expect(harness.output(command)).toContain("saving 9");
      },
    );

    it.each(["SAVE slowly | cat", "exec SAVE slowly", "python3 launch.py SAVE slowly"])(
      "counts as killed if its save outlasts the grace period: %s",
      async (line) => {
        const command = await start(line.replace("SAVE", save));
        const ending = harness.executor.endPart(part, 600_000);
        await until(() => harness.output(command).includes("saving 3"));
        await harness.executor.endPart(part, 200);
        await ending;
        expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 137, savers: ["killed"] });
      },
    );

    it("leaves the processes above its savers suspended while the part is held, also after a freeze", async () => {
      const command = await start(`echo self=$$; ${save}; echo went on`);
      const { executor } = harness;
      executor.holdStop(part, true);
      const ending = executor.endPart(part, 600_000);
      await until(() => harness.output(command).includes("saving 3"));
      await executor.freeze(part, 600_000, { untilStop: true });
      await executor.freeze(part, 0);
      await until(() => executor.haveSaversEnded(part, "task-0"));
      expect(liveProcess(harness.printed(command, "self"))?.state).toBe("T");
      executor.holdStop(part, false);
      expect(await ending).toEqual({ kind: "gone" });
      expect(harness.output(command)).not.toContain("went on");
    });

    it("ends at once if no process has work to save, whichever waits for another", async () => {
      await start("trap 'exit 7' TERM; (echo ready; sleep 1000; :) | cat; echo went on");
      const askedAtMs = bootClockMs();
      await harness.executor.endPart(part, 20_000);
      expect(bootClockMs() - askedAtMs).toBeLessThan(10_000);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ code: 7, endedBy: "stopped" });
    });

    it("may save its work with programs that its own trap starts", async () => {
      const command = await start(
        "trap 'sleep 2; echo saved; exit 0' TERM; echo ready; while :; do sleep 0.05; done",
      );
      await harness.executor.endPart(part, 20_000);
      expect(saves(command)).toBe(1);
    });

    it.each([
      ["sleep 1000 & until grep -q sleep /proc/$!/comm; do :; done; echo ready; wait", [0]],
      ["python3 -uc 'import time; print(\"ready\"); time.sleep(1000)'", ["unknown", 0]],
    ])("does not take a trap's 0 for the code of a program below it: %s", async (line, savers) => {
      await start(`trap 'exit 0' TERM; ${line}; :`);
      await harness.executor.endPart(part, 600_000);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ savers });
    });

    it("keeps a service until its savers have ended, and does not wait for one that hangs", async () => {
      const service = `GPUMESH_SERVICE=1 sh -c 'trap "echo asked" TERM; : >up; while :; do sleep 1; done'`;
      const command = await start(`${service} & until [ -e up ]; do :; done; ${save}`);
      expect(await harness.executor.endPart(part, 600_000)).toEqual({ kind: "gone" });
      expect(harness.output(command)).toMatch(/saved\nasked/);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ savers: [0] });
    });

    it("has the rest of its time, and no second TERM, when the daemon starts again meanwhile", async () => {
      const command = await start(`${save} & wait`);
      const first = harness.executor.endPart(part, 20_000);
      await until(() => harness.output(command).includes("saving 3"));
      expect(await new ProcessExecutor(harness.options).endPart(part, 30_000)).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(1);
      // A real daemon would be dead. This one still looks at the part, whose folder must stay until then.
      await first;
    });

    it("is killed at once if that is requested while it saves its work", async () => {
      const command = await start(save);
      const ending = harness.executor.endPart(part, 20_000);
      await until(() => harness.output(command).includes("saving 3"));
      await harness.executor.endPart(part, 0);
      expect(await ending).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(0);
    });

    it("is killed when its time is over, with all processes that it has left", async () => {
      const command = await start(
        "(trap '' TERM; echo self=$$; echo ready; while :; do sleep 0.1; done) & :; wait",
      );
      const askedAtMs = bootClockMs();
      expect(await harness.executor.endPart(part, 1_000)).toEqual({ kind: "gone" });
      expect(bootClockMs() - askedAtMs).toBeGreaterThanOrEqual(990);
      expect(await harness.executor.wait(part, "task-0")).toMatchObject({ endedBy: "stopped" });
      expect(liveProcess(harness.printed(command, "self"))).toBeUndefined();
    });

    it("leaves nothing if its guard dies while it saves its work", async () => {
      const command = await start(`${save} slowly & wait`);
      const ending = harness.executor.endPart(part, 600_000);
      await until(() => harness.output(command).includes("saving 3"));
      sendSignal(harness.folder(part, "task-0").started()?.guard.pid ?? 0, "SIGKILL");
      expect(await ending).toEqual({ kind: "gone" });
      expect(saves(command)).toBe(0);
    });
  });
}
