import { spawn, type ChildProcess } from "node:child_process";
import { flushCompileCache } from "node:module";
import { errorMessage } from "../../../runtime/errors.ts";
import { withNameless } from "../shim/nameless-file.ts";
import type { Program, Reply, Request } from "./protocol.ts";
import { readLines } from "./read-lines.ts";

const STDERR_CHARACTERS_MAX = 4_096;
const parent = Number(process.argv[2]);
const children = new Map<number, ChildProcess>();

// A daemon that stops still runs scripts, also if the signal went to its whole group.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);
process.stdout.on("error", () => process.exit());
flushCompileCache();
process.stdin.on("error", () => process.exit()).on("end", () => process.exit());
readLines(process.stdin, (line) => {
  // A parent that is killed may leave requests, whose programs nobody would wait for.
  if (process.ppid !== parent) process.exit();
  serve(JSON.parse(line) as Request);
});

function serve(request: Request): void {
  const { id } = request;
  const child = children.get(id);
  if ("more" in request) child?.stdout?.resume();
  else if ("kill" in request) {
    children.delete(id);
    child?.kill(request.kill);
    for (const stream of child?.stdio ?? []) stream?.destroy();
  } else
    try {
      follow(id, start(request.start));
    } catch (error) {
      reply({ id, error: errorMessage(error) });
    }
}

function start({ argv: [program = "", ...words], env, input, detached }: Program): ChildProcess {
  if (detached !== undefined)
    return withNameless(detached.folder, detached.text, (file) =>
      spawn(program, words, { env, detached: true, stdio: ["ignore", "ignore", "ignore", file] }),
    );
  const stdin = input === undefined ? "ignore" : "pipe";
  const child = spawn(program, words, { env, stdio: [stdin, "pipe", "pipe"] });
  // A program may end without reading it.
  child.stdin?.on("error", () => undefined).end(input);
  return child;
}

function follow(id: number, child: ChildProcess): void {
  children.set(id, child);
  if (child.pid !== undefined) reply({ id, pid: child.pid });
  let stderr = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(0, STDERR_CHARACTERS_MAX);
  });
  child.stdout?.on("data", (bytes: Buffer) => {
    child.stdout?.pause();
    reply({ id, base64: bytes.toString("base64") });
  });
  child.on("error", (error) => children.delete(id) && reply({ id, error: error.message }));
  child.on("close", (code, signal) => children.delete(id) && reply({ id, end: { code, signal, stderr } }));
}

function reply(message: Reply): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}
