import * as grpc from "@grpc/grpc-js";
import { send } from "../../../runtime/streams.ts";
import { jobId } from "../../../model/ids.ts";
import type { ShellInput__Output } from "../../../proto/gen/gpumesh/v1/ShellInput.ts";
import type { ShellOpen__Output } from "../../../proto/gen/gpumesh/v1/ShellOpen.ts";
import type { ShellOutput } from "../../../proto/gen/gpumesh/v1/ShellOutput.ts";
import type { Agent } from "../agent.ts";
import type { PartRunner } from "../part/part-runner.ts";
import type { ShellSink } from "./run-shell.ts";
import { runShell, shellCommandName, stopShell } from "./run-shell.ts";

type ShellCall = grpc.ServerDuplexStream<ShellInput__Output, ShellOutput>;

/** The remote half of gpumesh-rsh: runs a command in this node's part of a job for another daemon of the mesh. */
export function serveShell(agent: Agent, call: ShellCall): void {
  const abandoned = new AbortController();
  call.on("cancelled", () => abandoned.abort());
  call.on("error", () => abandoned.abort());
  let opened: ShellOpen__Output | null = null;
  call.on("data", (input: ShellInput__Output) => {
    if (input.open && opened === null) {
      opened = input.open;
      open(agent, call, input.open, abandoned.signal);
    } else if (input.stop && opened !== null) {
      const part = permittedPart(agent, opened);
      // The command may have ended by itself meanwhile. Then its exit is already on the way.
      if (part !== undefined) stopShell(part, shellCommandName(opened.id)).catch(() => undefined);
    }
  });
  call.on("end", () => undefined);
}

/** Undefined when this node has no such attempt, or the caller does not know its token. */
function permittedPart(
  agent: Agent,
  { jobId: job, attempt, token }: ShellOpen__Output,
): PartRunner | undefined {
  const part = agent.part(jobId(job), attempt);
  // Processes carry the token with the name of their node behind it. So two nodes on one machine do not take each
  // other's processes for their own.
  return part?.entry.attempt.launch.token === token.split(".", 1)[0] ? part : undefined;
}

function open(agent: Agent, call: ShellCall, request: ShellOpen__Output, signal: AbortSignal): void {
  const refuse = (code: grpc.status, details: string): void => {
    call.emit("error", { code, details });
  };
  const name = `${request.jobId}.${request.attempt}`;
  const part = permittedPart(agent, request);
  if (part === undefined) {
    const details = `no attempt ${name} with that token runs on this node`;
    return refuse(grpc.status.PERMISSION_DENIED, details);
  }
  // All parts are ordered to start at the same time, and the mpirun of the first node may be faster than this node.
  if (part.entry.kind === "assigned")
    return refuse(grpc.status.ABORTED, `attempt ${name} has not started on this node yet: try again`);
  const command = {
    name: shellCommandName(request.id),
    commandLine: request.commandLine,
    stdoutOffset: request.stdoutOffset,
    stderrOffset: request.stderrOffset,
  };
  const sink: ShellSink = (stream, data) => send<ShellOutput>(call, { [stream]: data }, signal);
  runShell(part, command, sink, signal).then(
    (exit) => {
      call.write({ exit });
      call.end();
    },
    (error: unknown) => {
      if (!signal.aborted) refuse(grpc.status.FAILED_PRECONDITION, String(error));
    },
  );
}
