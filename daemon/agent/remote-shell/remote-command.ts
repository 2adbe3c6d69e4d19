import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import type { ShellInput } from "../../../proto/gen/gpumesh/v1/ShellInput.ts";
import type { ShellOutput__Output } from "../../../proto/gen/gpumesh/v1/ShellOutput.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import type { OwnedConnection, Peers } from "../../mesh/peers.ts";
import type { ShellExit, ShellSink } from "./run-shell.ts";
import { EXIT_NOT_PERMITTED } from "./run-shell.ts";

const REDIAL_DELAY_MS = 200;
/** Codes with which a daemon refuses on purpose. Every other error means that the connection failed. */
const REFUSALS: readonly grpc.status[] = [
  grpc.status.PERMISSION_DENIED,
  grpc.status.FAILED_PRECONDITION,
  grpc.status.UNIMPLEMENTED,
];

/** Where a command runs. */
export interface RemoteNode {
  readonly name: string;
  /** Members that may reach the node if this daemon does not. */
  readonly relays: readonly string[];
}

/** What to run, and in which attempt. */
export interface RemoteCommandOptions {
  readonly job: number;
  readonly attempt: number;
  /** The attempt's secret. */
  readonly token: string;
  /** Two calls with the same id mean the same command. */
  readonly id: string;
  readonly commandLine: string;
  /** How much of its output the caller already has. */
  readonly stdoutOffset: number;
  readonly stderrOffset: number;
}

type ShellCall = grpc.ClientDuplexStream<ShellInput, ShellOutput__Output>;

/**
 * A command on another node. The connection to that node's daemon may break and come back: the command runs on
 * meanwhile, and no byte of its output is lost or repeated.
 */
export class RemoteCommand {
  readonly #peers: Peers;
  readonly #node: RemoteNode;
  readonly #request: RemoteCommandOptions;
  readonly #sink: ShellSink;
  readonly #gone: AbortSignal;
  #stdoutOffset: number;
  #stderrOffset: number;
  #call: ShellCall | null = null;
  #isStopping = false;
  /** How many calls did not reach the node. */
  #vainCalls = 0;

  /** `gone` aborts when nobody waits for the command any more. */
  constructor(
    peers: Peers,
    node: RemoteNode,
    request: RemoteCommandOptions,
    sink: ShellSink,
    gone: AbortSignal,
  ) {
    this.#peers = peers;
    this.#node = node;
    this.#request = request;
    this.#sink = sink;
    this.#gone = gone;
    this.#stdoutOffset = request.stdoutOffset;
    this.#stderrOffset = request.stderrOffset;
    gone.addEventListener("abort", () => this.#call?.cancel(), { once: true });
  }

  /**
   * Resolves with the command's exit, or a refusal. Rejects when `gone` aborts. It has no time limit of its own: while
   * the node cannot be reached, the leader decides how long the attempt waits for it.
   */
  async run(): Promise<ShellExit> {
    for (;;) {
      this.#gone.throwIfAborted();
      const exit = await this.#attend();
      if (exit !== null) return exit;
      await sleep(REDIAL_DELAY_MS, undefined, { signal: this.#gone });
    }
  }

  stop(): void {
    this.#isStopping = true;
    this.#call?.write({ stop: {} });
  }

  /** Makes one call, which continues where the last one broke; null if it breaks too. */
  async #attend(): Promise<ShellExit | null> {
    const line = await this.#openLine();
    if (line === null) {
      this.#vainCalls += 1;
      return null;
    }
    const call: ShellCall = line.peer.shell();
    this.#call = call;
    if (this.#gone.aborted) call.cancel();
    const { job, ...request } = this.#request;
    const offsets = { stdoutOffset: this.#stdoutOffset, stderrOffset: this.#stderrOffset };
    call.write({ open: { jobId: job, ...request, ...offsets } });
    if (this.#isStopping) call.write({ stop: {} });
    let exit: ShellExit | null = null;
    try {
      for await (const output of call as AsyncIterable<ShellOutput__Output>) {
        if (output.exit) exit = output.exit;
        else await this.#pass(output);
      }
    } catch (error) {
      if (exit === null && isRefusal(error)) return { code: EXIT_NOT_PERMITTED, reason: error.details };
      if (hasErrorCode(error, grpc.status.UNAVAILABLE)) this.#vainCalls += 1;
    } finally {
      this.#call = null;
      line.close();
    }
    return exit;
  }

  /** Opens a direct connection. After a call that did not reach the node it uses a relay, each time another one. */
  async #openLine(): Promise<OwnedConnection | null> {
    const { name, relays } = this.#node;
    const relay = relays[(this.#vainCalls >> 1) % relays.length];
    if (this.#vainCalls % 2 === 1 && relay !== undefined)
      return this.#peers.connectionThrough(relay, name).catch(() => null);
    const line = this.#peers.connection(name);
    return line === null ? null : { ...line, close: () => undefined };
  }

  async #pass(output: ShellOutput__Output): Promise<void> {
    if (output.message === "stdout" && output.stdout !== undefined) {
      this.#stdoutOffset += output.stdout.length;
      await this.#sink("stdout", output.stdout);
    } else if (output.message === "stderr" && output.stderr !== undefined) {
      this.#stderrOffset += output.stderr.length;
      await this.#sink("stderr", output.stderr);
    }
  }
}

function isRefusal(error: unknown): error is grpc.ServiceError {
  return hasErrorCode(error, ...REFUSALS);
}
