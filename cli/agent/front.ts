import { Socket } from "node:net";
import type { Cli } from "../cli.ts";
import type { AgentAddress } from "./address.ts";
import { receive, send, type Outcome } from "./protocol.ts";

/** The commands that scripts repeat. Their code may use nothing of the process: see `Cli`. */
const SERVED =
  /^(?:run|ps|logs|why|cancel|status|events|node (?:list|show)|job (?:submit|list|show|logs|files|why|wait|update|cancel)|slurm s(?:queue|acct|info|cancel|control)) /;
/** These name another file in each process, as does the shell's `<(...)`. */
const PROCESS_PATH = /^-$|\/dev\/(?:fd|std)|\/proc\//;
/** Long, because fronts that give up on an overloaded machine each load the whole program, and so add to the load. */
const GREETING_MS_MAX = 30_000;

/** Whether an agent may run this command. In a job it may not, because it would be killed when the job ends. */
export function suitsAgent(cli: Cli, argv: readonly string[]): boolean {
  const { GPUMESH_AGENT: setting, GPUMESH_JOB_ID: job, GPUMESH_CONTEXT: context = "" } = cli.environment;
  if (setting === "off" || job !== undefined) return false;
  let at = 0;
  while (["--context", "--timeout", "--output", "-o"].includes(argv[at] ?? "")) at += 2;
  if (!SERVED.test(`${argv[at]} ${argv[at + 1]} `)) return false;
  try {
    // A working directory that is deleted, or whose name is not UTF-8, cannot be sent.
    return !cli.cwd.includes("\uFFFD") && ![context, ...argv].some((word) => PROCESS_PATH.test(word));
  } catch {
    return false;
  }
}

/** No agent has seen the command. */
export interface NoAgent {
  readonly kind: "absent" | "unresponsive";
}

/** Runs a command in the agent. It is sent only after the agent's greeting, so it never runs twice. */
export function runInAgent(
  cli: Cli,
  argv: readonly string[],
  address: AgentAddress,
): Promise<Outcome | NoAgent> {
  const { promise, resolve } = Promise.withResolvers<Outcome | NoAgent>();
  const socket = new Socket().connect(address.socketPath);
  const timer = setTimeout(() => finish({ kind: "unresponsive" }), GREETING_MS_MAX);
  let isSent = false;
  let untrap: (() => void) | undefined;

  function finish(outcome: Outcome | NoAgent): void {
    clearTimeout(timer);
    untrap?.();
    socket.off("close", onClose).destroy();
    resolve(outcome);
  }

  function onClose(): void {
    if (!isSent) return finish({ kind: "absent" });
    cli.stderr.write(
      "gpumesh: the background CLI agent ended during this command. The command may have taken effect, and jobs keep running. To check: gpumesh job list\n",
    );
    finish({ kind: "exit", code: 1 });
  }

  receive(socket.on("close", onClose), (message) => {
    switch (message.kind) {
      case "hello": {
        if (message.identity !== address.identity) return finish({ kind: "absent" });
        clearTimeout(timer);
        isSent = true;
        const columns = { stdout: cli.stdout.columns, stderr: cli.stderr.columns };
        const takesInput = argv.includes("run") || argv.includes("submit");
        const stdin = (takesInput && cli.surveyStdin?.()) || ({ kind: "none" } as const);
        const { cwd, environment } = cli;
        return send(socket, { kind: "run", argv, cwd, environment, stdin, columns });
      }
      case "stdout":
      case "stderr":
        if (cli[message.kind].write(Buffer.from(message.base64, "base64")) || socket.isPaused()) return;
        socket.pause();
        return void cli[message.kind].once("drain", () => socket.resume());
      case "trap":
        untrap?.();
        untrap = message.isOn ? cli.onInterrupt(() => send(socket, { kind: "interrupt" })) : undefined;
        return;
      case "exit":
      case "handOver":
        return finish(message);
      default:
        socket.destroy();
    }
  });
  return promise;
}
