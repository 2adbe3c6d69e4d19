import { parseSignal } from "./signal.ts";

export interface SignalOption {
  readonly signal: string;
  readonly target: "steps" | "batch";
  /** Before the time limit. */
  readonly seconds: number;
}

/** Reads sbatch's `--signal=[B:]USR1[@90]`; null for other text. */
export function parseSignalOption(text: string): SignalOption | null {
  const [, flags = "", name = "", seconds = "60"] =
    /^(?:([RB]{1,2}):)?(\w+)(?:@(\d{1,5}))?$/i.exec(text) ?? [];
  const signal = parseSignal(name);
  return signal === null
    ? null
    : { signal, target: /B/i.test(flags) ? "batch" : "steps", seconds: Number(seconds) };
}
