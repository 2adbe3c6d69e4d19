/** By their numbers on Linux, from 1: signal(7). */
const SIGNALS =
  `HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP
  TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`.split(/\s+/);

/** `USR1` for `10`, `usr1` or `SIGUSR1`; null if the text names no signal. */
export function parseSignal(text: string): string | null {
  const name = text.toUpperCase().replace(/^SIG/, "");
  return SIGNALS.find((one, index) => one === name || String(index + 1) === text) ?? null;
}
