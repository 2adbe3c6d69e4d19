// Needs: root, python
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { asUser, findUser } from "../../executor/run-as.ts";
import { findSftpServer } from "../kinds.ts";
import { isMounted, unmount } from "../mount-point.ts";
import { LOCK_WAIT_MS_MAX } from "./lock-files.ts";
import { Relay } from "./relay.ts";

const OPTIONS = "passive,dir_cache=no,attr_timeout=0,entry_timeout=0,negative_timeout=0,max_write=65536";
/** The first node works in `disk`, and two others in the mounts `a` and `b`. */
const PRELUDE = `import fcntl, mmap, multiprocessing, os, shutil, sqlite3, subprocess, sys, time
os.chdir(sys.argv[1]); os.umask(0)
def read(path): return open(path).read()
def write(path, text):
    with open(path, "w") as file: file.write(text)
def replace(path, text): write(path + ".new", text); os.rename(path + ".new", path)
def wait(path):
    while not os.path.exists(path): time.sleep(0.005)
def outcome(work):
    try: return work()
    except (OSError, sqlite3.Error) as error: return type(error).__name__
def in_parallel(work, items): return multiprocessing.Pool(len(items)).map(work, items, 1)
`;

let root: string;
let found: Set<string>;
let hold: Promise<void>;
let delayed: number;
const mounts: (() => Promise<void>)[] = [];

/** @param beforeLock words before the command that holds a lock */
async function mount(name: string, beforeLock: readonly string[] = []): Promise<void> {
  const [target, asJob] = [join(root, name), asUser(findUser("nobody")!, [])];
  mkdirSync(target);
  const [command, ...words] = [...asJob, findSftpServer()!];
  const server = spawn(command, words, { cwd: root });
  const relay = new Relay(server, {
    cwd: root,
    asJob: [...asJob, ...beforeLock],
    readyMark: "ready",
    onRequest: () => undefined,
    untilWritable: () => ((delayed += 1), hold),
    report: (kind, path) => kind === "ownDatabases" || found.add(`${kind} ${basename(path)}`),
  });
  const sshfs = spawn("sshfs", ["-f", "-o", OPTIONS, "mesh:disk", target]);
  sshfs.stdout.pipe(relay.stdin);
  relay.stdout.pipe(sshfs.stdin.on("error", () => undefined));
  mounts.push(async () => {
    sshfs.kill("SIGKILL");
    await once(server, "exit");
    relay.close();
    await unmount(target);
  });
  await expect.poll(() => isMounted(target), { interval: 5 }).toBe(true);
}

async function python(program: string): Promise<string> {
  return (await promisify(execFile)("python3", ["-c", PRELUDE + program, root])).stdout.trim();
}

/** Moves the relay's timers on by this step every few milliseconds. */
async function hurry<T>(work: () => Promise<T>, stepMs = 1_000): Promise<T> {
  vi.useFakeTimers({ toFake: ["setTimeout", "setInterval", "clearInterval"] });
  const { setInterval, clearInterval } = await import("node:timers");
  const clock = setInterval(() => void vi.advanceTimersByTimeAsync(stepMs), 5);
  return work().finally(() => clearInterval(clock));
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "relay-"));
  [found, hold, delayed] = [new Set(), Promise.resolve(), 0];
  await promisify(execFile)("sh", ["-c", "chmod 755 . && mkdir -m 777 disk"], { cwd: root });
  writeFileSync(join(root, "ready"), "");
  await Promise.all([mount("a"), mount("b")]);
});
afterEach(async () => {
  vi.useRealTimers();
  for (const end of mounts.splice(0)) await end();
  rmSync(root, { recursive: true });
});

it("keeps a mapping's bytes and size, and refuses the new version until the old one is closed", async () => {
  const printed = await hurry(() =>
    python(`
write("disk/f", "1" * 100_000); file = open("a/f"); old = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)
replace("disk/f", "2")
print(os.fstat(file.fileno()).st_size, outcome(lambda: read("a/f")), read("b/f"), old[:].count(b"1"))
old.close(); file.close(); print(os.path.getsize("a/f"), read("a/f"))`),
  );
  expect(printed).toBe("100000 OSError 2 100000\n1 2");
  expect([...found]).toEqual(["oldVersionOpen f"]);
});

it("gives whole versions to readers of a file that is often replaced", async () => {
  const printed = await python(`
versions = [letter * (50 + 3_000 * n) for n, letter in enumerate("abcdefgh")]
def work(n):
    if n > 0: return {read("a/f") in versions for _ in range(50)}
    for n in range(60): replace("disk/f", versions[n % 8]); time.sleep(0.005)
    return {True}
write("disk/f", versions[0]); print(set().union(*in_parallel(work, range(7))))`);
  expect([printed, ...found]).toEqual(["{True}"]);
});

it("creates a deleted file anew once the old one is closed, but not during a hold", async () => {
  const held = Promise.withResolvers<void>();
  hold = held.promise;
  const printed = python(`
import threading
write("disk/f", "old"); old = open("a/f"); os.remove("disk/f")
threading.Thread(target=lambda: (wait("waits"), old.close(), os.listdir("b"), write("closed", ""))).start()
write("a/f", "new"); print(read("disk/f"))`);
  await expect.poll(() => delayed).toBe(1);
  writeFileSync(join(root, "waits"), "");
  await expect.poll(() => existsSync(join(root, "closed"))).toBe(true);
  expect(readdirSync(join(root, "disk"))).toEqual([]);
  held.resolve();
  expect(await printed).toBe("new");
});

it("shows each rewrite of an open file, and the true mtime", async () => {
  const printed = await python(`
write("disk/f", "0"); file = os.open("a/f", os.O_RDONLY); mmap.mmap(file, 0, prot=mmap.PROT_READ)[:]
for n in range(1, 10): write("disk/f", str(n)); os.utime("disk/f", (9, 9)); print(os.pread(file, 9, 0).decode(), end="")
print("", os.fstat(file).st_mtime)`);
  expect(printed).toBe("123456789 9.0");
});

it("lets a node replace its own open file, rotate a log, and read a locked uv.lock", async () => {
  const printed = await python(`
write("a/f", "old"); old = open("a/f"); replace("a/f", "new"); print(read("a/f"), old.read())
log = open("a/log", "a"); os.rename("disk/log", "disk/log.1"); open("a/log", "a").write("next"); print(read("disk/log"))
for name in "uv.lock", "poetry.lock", "Cargo.lock", "requirements-dev.lock":
    write("disk/" + name, "."); lock = open("disk/" + name); fcntl.flock(lock, fcntl.LOCK_EX); print(read("a/" + name), end="")`);
  expect([printed, ...found]).toEqual(["new old\nnext\n...."]);
});

it.each([
  ["flock", false],
  ["flock", true],
  ["lockf", false],
])("counts right with %s on a lock file on three nodes; its holder deletes it: %s", async (call, deletes) => {
  const printed = await python(`
def add(node):
    for _ in range(8):
        while True:
            lock = outcome(lambda: open(node + "/n.lock", "a"))
            if lock == "FileNotFoundError" and ${deletes ? "True" : "False"}: continue
            fcntl.${call}(lock, fcntl.LOCK_EX)
            if os.fstat(lock.fileno()).st_nlink: break
            lock.close()
        value = int(read(node + "/n")); time.sleep(0.002); write(node + "/n", str(value + 1))
        ${deletes ? 'os.remove(node + "/n.lock")' : "pass"}
        lock.close()
write("disk/n", "0"); in_parallel(add, ["disk", "a", "a", "b", "b"]); print(read("disk/n"))`);
  expect([printed, ...found]).toEqual(["40"]);
});

it("lets a node share the first one's lockf until it opens the file for writing too", async () => {
  const printed = await python(`
import threading
write("disk/n.lock", ""); first = open("disk/n.lock"); fcntl.lockf(first, fcntl.LOCK_SH)
inode = f":{os.fstat(first.fileno()).st_ino} "
def waits(): return any("->" in line and inode in line for line in open("/proc/locks"))
def attempt(mode):
    opened = []; threading.Thread(target=lambda: opened.append(open("a/n.lock", mode)), daemon=True).start()
    while not opened and not waits(): time.sleep(0.005)
    print("opened" if opened else "waits"); return opened
reader, writer = attempt("r"), attempt("a"); first.close()
while not writer: time.sleep(0.005)
print(outcome(lambda: fcntl.lockf(open("disk/n.lock"), fcntl.LOCK_SH | fcntl.LOCK_NB)))`);
  expect([printed, ...found]).toEqual(["opened\nwaits\nBlockingIOError"]);
});

it.each(["n.lock", "prepare.py.lock", "conda-install.lock", "uv-sync.lock"])(
  "counts right with flock(1) on %s, which has a pid",
  async (name) => {
    const printed = await python(`
step = "echo $$ >${name}; n=$(cat n); sleep 0.01; echo $((n + 1)) >n"
def add(node):
    for _ in range(5): subprocess.run(["flock", "${name}", "sh", "-c", step], cwd=node, check=True)
write("disk/n", "0"); write("disk/${name}", "1"); in_parallel(add, ["disk", "a", "b"]); print(read("disk/n"))`);
    expect([printed, ...found]).toEqual(["15"]);
  },
);

it("reports the first node's lockf if that node has no Perl", async () => {
  mkdirSync(join(root, "bin"));
  for (const name of ["flock", "cat"]) symlinkSync(`/usr/bin/${name}`, join(root, "bin", name));
  await mount("c", ["/usr/bin/env", `PATH=${join(root, "bin")}`]);
  const printed = await python(`
write("c/free.lock", "1"); lock = open("disk/n.lock", "a"); fcntl.lockf(lock, fcntl.LOCK_EX)
print(outcome(lambda: open("c/n.lock", "a")))`);
  expect([printed, ...found]).toEqual(["OSError", "lockIgnored n.lock"]);
});

it("locks with the job's rights, and reports a lock file that is kept open while the first node waits", async () => {
  const holder = await hurry(async () => {
    const printed = python(`
import threading
kept = open("a/n.lock", "a"); inode = f":{os.stat('disk/n.lock').st_ino} "
[pid] = {line.split()[4] for line in open("/proc/locks") if inode in line}; print(os.stat("/proc/" + pid).st_uid)
threading.Thread(target=lambda: (wait("reported"), kept.close())).start()
fcntl.flock(open("disk/n.lock"), fcntl.LOCK_EX)`);
    while (!found.has("stuckLock n.lock")) await Promise.race([printed, new Promise(setImmediate)]);
    writeFileSync(join(root, "reported"), "");
    return printed;
  }, LOCK_WAIT_MS_MAX / 30);
  expect(holder).toBe(String(findUser("nobody")!.uid));
});

it.each(["delete", "wal"])("lets only one node write a database in the journal mode %s", async (mode) => {
  const printed = await python(`
def run(path, query):
    db = sqlite3.connect(path, isolation_level=None)
    try: db.execute("pragma journal_mode=${mode}"); db.execute(query); return "ok"
    finally: db.close()
add = lambda path: outcome(lambda: run(path, "insert into t values (1)"))
run("disk/uploaded", "create table t (x)"); os.chmod("disk/uploaded", 0o666); os.utime("disk/uploaded", (9, 9))
run("a/made", "create table t (x)")
print(add("a/made"), add("b/made"), add("a/made"), add("b/uploaded"), add("b/uploaded"))
for name in "copied", "taken": shutil.copyfile("disk/made", "a/" + name)
shutil.copy2("disk/made", "a/dated"); os.rename("a/made", "a/renamed")
print(add("a/copied"), add("a/dated"), add("a/renamed"), add("disk/taken"), add("a/taken"))`);
  expect([printed, ...found]).toEqual([
    "ok OperationalError ok ok ok\nok ok ok ok OperationalError",
    "database made",
    "database taken",
  ]);
});

it("keeps the lines whole that three nodes append at once", async () => {
  await python(`
def append(node):
    with open(node + "/rows", "ab", 0) as file:
        for _ in range(300): file.write(node[0].encode() * 999 + b"\\n"); time.sleep(0.0005)
write("disk/rows", ""); in_parallel(append, ["disk", "a", "b"])`);
  const lines = readFileSync(join(root, "disk/rows"), "utf8").trimEnd().split("\n");
  expect([lines.length, new Set(lines).size, ...found]).toEqual([900, 3]);
});

it("takes whole records of one size that end with a page for whole", async () => {
  const printed = await python(`
def append(size):
    with open(f"a/{size}", "ab", 0) as file:
        for _ in range(5): file.write(b"x" * size); os.fsync(file.fileno())
        open(f"disk/{size}", "ab", 0).write(b"y" * size); file.write(b"x" * size)
    return os.path.getsize(f"a/{size}") // size
print(in_parallel(append, [3072, 4096, 8192]))`);
  expect([printed, ...found]).toEqual(["[7, 7, 7]"]);
});

it("reports a write that is too long to stay whole, if another node appends too", async () => {
  await python(`
for name in "alone", "common":
    with open("a/" + name, "ab", 0) as file:
        file.write(b"x" * 300_001); os.fsync(file.fileno())
        if name == "common": open("disk/common", "a").write("x")
os.listdir("a")`);
  await expect.poll(() => [...found]).toEqual(["torn common"]);
});

/** `settle` returns once the mounts have closed their files. FUSE does that in the background. */
const ARRAY = `
ROW = 1536
def make(name): open("disk/" + name, "wb").write(bytes(16 * ROW))
def load(path):
    with open(path, "r+b") as file: rows = mmap.mmap(file.fileno(), 0)
    rows[:]; return rows
def fill(rows, which, byte=b"1"):
    for row in which: rows[row * ROW : (row + 1) * ROW] = byte * ROW
    rows.flush()
def count(name): return open("disk/" + name, "rb").read().count(b"1") // ROW
def settle():
    import glob
    while any("/disk/" in str(outcome(lambda: os.readlink(fd))) for fd in glob.glob("/proc/${process.pid}/fd/*")): time.sleep(0.005)
`;

it.each([
  ["disk", "range(0, 16, 2)", "range(1, 16, 2)"],
  ["b", "range(0, 16, 2)", "range(1, 16, 2)"],
  ["disk", "range(7)", "range(7, 16)"],
])("reports a mapped array in which a node has wiped rows of %s: %s", async (other, first, second) => {
  const printed = await python(`${ARRAY}
make("v"); one, two = load("${other}/v"), load("a/v")
fill(one, ${first}); fill(two, ${second}); one.close(); two.close(); settle(); print(count("v") < 16)`);
  expect([printed, ...found]).toEqual(["True", "wipedBytes v"]);
});

it.each([
  [
    "whole pages of their own",
    `one, two = load("b/v"), load("a/v"); fill(one, range(8)); fill(two, range(8, 16))`,
  ],
  [
    "in turn, with a new map",
    `for node, first in ("a", 0), ("b", 1), ("disk", 2): rows = load(node + "/v"); fill(rows, range(first, 16, 3)); rows.close(); del rows`,
  ],
  [
    "the same rows at different speeds",
    `one, two = load("b/v"), load("a/v"); fill(one, range(16)); fill(two, [0]); fill(two, range(16))`,
  ],
  [
    "all rows, and the last one wins",
    `one, two = load("b/v"), load("a/v"); fill(one, range(16), b"2"); fill(two, range(16))`,
  ],
  [
    "their own rows with pwrite",
    `files = [open(node + "/v", "r+b", 0) for node in ("a", "b", "disk")]; [file.read() for file in files]
for row in range(16): os.pwrite(files[row % 3].fileno(), b"1" * ROW, row * ROW)
[file.close() for file in files]`,
  ],
])("lets nodes fill one array: %s", async (_, program) => {
  const printed = await python(
    `${ARRAY}make("v")\n${program}\none = two = None; settle(); print(count("v"))`,
  );
  expect([printed, ...found]).toEqual(["16"]);
});

it("lets nodes rewrite one file in turn, clear an array, and write the same log, config or table of readers", async () => {
  const printed = await python(`${ARRAY}
make("turns"); files = [open(node + "/turns", "r+b", 0) for node in ("a", "b", "disk")]
for turn in range(9):
    file = files[turn % 3]
    with open(os.path.dirname(file.name) + "/n.lock", "a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        at = os.pread(file.fileno(), 8192, 0).find(b"x") + 1
        os.pwrite(file.fileno(), bytes(at) + b"x" + bytes(8191 - at), 0)
[file.close() for file in files]
make("cleared"); rows = load("a/cleared"); fill(load("disk/cleared"), range(16)); fill(rows, range(16), bytes(1)); rows.close()
make("own"); both = open("a/own", "r+b", 0); both.read(); only = os.open("a/own", os.O_WRONLY)
os.write(only, b"1" * 99); os.close(only); os.pwrite(both.fileno(), b"1" + bytes(4095), 0); both.close()
for name, mode in ("config", "w+"), ("config", "r+"), ("train.log", "w"):
    files = [open(node + "/" + name, mode) for node in ("a", "b", "disk")]
    for file in files: file.readable() and file.read(); file.seek(0)
    for rank, file in enumerate(files): file.write(f"rank {rank}" * 2000); file.close()
for name in "lock.mdb", "ring.log":
    make(name); one, two = load("b/" + name), load("a/" + name); fill(one, [0]); fill(two, [1]); one.close(); two.close()
settle(); print(open("disk/turns", "rb").read().find(b"x"), count("cleared"))`);
  expect([printed, ...found]).toEqual(["8 0"]);
});
