import { REPORT_LIMITS } from "./report.ts";

/**
 * Readers of single values. nvidia-smi may write `N/A`, `[N/A]`, `Not Supported`, `Unknown Error`, `GPU is lost` or the
 * like in place of any value. Everything that does not have the expected form becomes null.
 */

export type Unit = "MiB" | "W" | "C" | "%";

/** `81559 MiB` -> 81559. Drivers of the 300 series write `MB` for the same unit. */
export function quantityOf(text: string | null, unit: Unit): number | null {
  const match = /^(-?\d{1,12}(?:\.\d{1,6})?) ?(MiB|MB|W|C|%)$/.exec(text ?? "");
  if (match === null) return null;
  const written = match[2] === "MB" ? "MiB" : match[2];
  return written === unit ? Number(match[1]) : null;
}

/** A whole number without a unit, such as a count or a process id. */
export function countOf(text: string | null): number | null {
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/** Yes or no, in the different forms that drivers use. */
export function flagOf(text: string | null): boolean | null {
  switch (text) {
    case "Yes":
    case "True":
    case "Active":
    case "Enabled":
      return true;
    case "No":
    case "False":
    case "Not Active":
    case "Disabled":
      return false;
    default:
      return null;
  }
}

/** A word or name; null if the driver gives none. */
export function wordOf(text: string | null): string | null {
  if (text === null) return null;
  const bare = withoutBrackets(text);
  if (bare === "" || ABSENT_WORDS.has(bare.toLowerCase()) || faultOf(text) !== null) return null;
  return bare.slice(0, REPORT_LIMITS.wordCharsMax);
}

/** The uuid of a GPU. In published outputs a part of it may be masked, e.g. by `x`. */
export function uuidOf(text: string | null): string | null {
  return text !== null && /^GPU-[\w-]{4,64}$/.test(text) ? text : null;
}

export type LeafFault = "GPU is lost" | "GPU requires reset" | "Unknown Error";

/** The failure that nvidia-smi wrote in place of a value, with or without square brackets. */
export function faultOf(text: string): LeafFault | null {
  switch (withoutBrackets(text).toLowerCase()) {
    case "gpu is lost":
      return "GPU is lost";
    case "gpu requires reset":
      return "GPU requires reset";
    case "unknown error":
    case "err!":
      return "Unknown Error";
    default:
      return null;
  }
}

const ABSENT_WORDS: ReadonlySet<string> = new Set([
  "n/a",
  "not found",
  "not supported",
  "function not found",
  "insufficient permissions",
  "requested functionality has been deprecated",
]);

function withoutBrackets(text: string): string {
  return text.replace(/^\[(.*)\]$/s, "$1").trim();
}
