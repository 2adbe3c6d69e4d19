import type { ReadLogRequest } from "../proto/gen/gpumesh/v1/ReadLogRequest.ts";
import { LogFollower } from "./log-follower.ts";
import { Terminal } from "./terminal.ts";

const TAIL_BYTES = 2_000_000;

/** The end of one stream of a command's output. */
export class LogTail {
  readonly terminal = new Terminal();
  readonly log: LogFollower;
  readonly #decoder = new TextDecoder();

  constructor(log: ReadLogRequest) {
    this.log = new LogFollower(log);
  }

  get isPartial(): boolean {
    return this.log.offset > TAIL_BYTES || this.terminal.lines[0]?.id !== 0;
  }

  async readOn(): Promise<void> {
    for await (const { bytes, isAfterGap } of this.log.readOn(TAIL_BYTES))
      this.terminal.write((isAfterGap ? "\n…\n" : "") + this.#decoder.decode(bytes, { stream: true }));
  }
}
