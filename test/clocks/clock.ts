import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * The wall clock of some processes, which a test moves while they run. Their monotonic clock stays that of the machine.
 * Node reads its clocks through libc, and OpenSSL through `time`, so both follow.
 *
 * libfaketime 0.9.10 does not fit: it also changes waits on the monotonic clock (wolfcw/libfaketime#503).
 */
export class MovedClock {
  /** The variables for the processes that have this clock. */
  readonly environment: { readonly LD_PRELOAD: string; readonly WALL_CLOCK_OFFSET: string };

  constructor(folder: string, name = "clock") {
    const [library, offset] = [join(folder, `${name}.so`), join(folder, name)];
    execFileSync("gcc", ["-shared", "-fPIC", "-o", library, join(import.meta.dirname, "wall-clock.c")]);
    writeFileSync(offset, new BigInt64Array(1));
    this.environment = { LD_PRELOAD: library, WALL_CLOCK_OFFSET: offset };
  }

  /** Puts the clock this many days before the real time, or after it. */
  set(days: number): void {
    const seconds = BigInt64Array.of(BigInt(Math.round(days * 86_400)));
    // The processes have mapped the file, so it must not be truncated.
    writeFileSync(this.environment.WALL_CLOCK_OFFSET, seconds, { flag: "r+" });
  }
}
