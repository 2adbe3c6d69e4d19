/** The mesh's clock was set forward by `byMs` to `at` (Unix ms). */
export interface ClockJump {
  readonly at: number;
  readonly byMs: number;
}

/** The leader has accepted a new time. `byMs` is negative for an earlier one. */
export interface NoteClockJump extends ClockJump {
  readonly kind: "noteClockJump";
  /** The leader's machine was off, so the time may really have passed for jobs on other nodes. */
  readonly afterBoot?: true;
}

const JUMPS_MAX = 32;
const IN_FLIGHT_MS_MAX = 10_000;
/** The leader goes by the old time until its jump is committed. This is far longer than any commit takes. */
const OLD_TIME_MS_MAX = 3_600_000;

/** A jump back cancels the jumps that led past it. Beyond the limit the oldest are merged, which only lowers ages. */
export function withJump(jumps: readonly ClockJump[], { at, byMs }: ClockJump): readonly ClockJump[] {
  const netMs = jumps.reduce((sum, jump) => (jump.at > at ? sum + jump.byMs : sum), byMs);
  const all = [...jumps.filter((jump) => jump.at <= at), ...(netMs > 0 ? [{ at, byMs: netMs }] : [])];
  const [first, second, ...rest] = all;
  return first && second && all.length > JUMPS_MAX
    ? [{ at: second.at, byMs: first.byMs + second.byMs }, ...rest]
    : all;
}

/**
 * The instant at which `ms` have really passed after `since`, by the clock of today. Instants are Unix ms.
 *
 * It errs only towards later. Jumps back are not subtracted, because the next leader may never have made them. Once such a jump is
 * corrected, `ms` count from the correction at the latest.
 */
export function instantAfter(
  view: { readonly mesh: { readonly clockJumps?: readonly ClockJump[] } | null },
  since: number,
  ms: number,
): number {
  let instant = since;
  for (const { at, byMs } of view.mesh?.clockJumps ?? []) {
    if (since >= at) continue;
    instant += byMs;
    // An event from before the jump cannot lie after it.
    instant = Math.min(instant, at + OLD_TIME_MS_MAX);
  }
  return instant + ms;
}

/** The leader sets its clock once the jump is committed. Commands that it has proposed meanwhile still have the old time. */
export function inPresentTime<Command extends { readonly at: number }>(
  command: Command,
  jump: ClockJump | undefined,
): Command {
  const isLate =
    jump !== undefined &&
    Math.abs(command.at + jump.byMs - jump.at) < Math.min(IN_FLIGHT_MS_MAX, jump.byMs / 2);
  return isLate ? { ...command, at: command.at + jump.byMs } : command;
}
