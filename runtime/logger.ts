const LEVELS = ["debug", "info", "warn", "error"] as const;
const FORMATS = ["text", "json"] as const;

export type LogLevel = (typeof LEVELS)[number];

/** Logs one message, at level `info` unless another is given. */
export type Logger = (message: string, level?: LogLevel) => void;

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Writes a line for each message at or above GPUMESH_LOG_LEVEL: the time and the message, or with
 * GPUMESH_LOG_FORMAT=json an object with `time`, `level` and `message`. An unknown setting is logged and ignored, because
 * a daemon that refused to start would cost its jobs.
 */
export function createLogger(write: (line: string) => void, environment: Environment): Logger {
  const faults: string[] = [];
  const setting = <T extends string>(name: string, allowed: readonly T[], fallback: T): T => {
    const given = environment[name] || fallback;
    const value = allowed.find((each) => each === given.toLowerCase());
    if (value === undefined)
      faults.push(`${name}=${given} is ignored; set it to one of ${allowed.join(", ")}`);
    return value ?? fallback;
  };
  const lowest = LEVELS.indexOf(setting("GPUMESH_LOG_LEVEL", LEVELS, "info"));
  const format = setting("GPUMESH_LOG_FORMAT", FORMATS, "text");
  const log: Logger = (message, level = "info") => {
    if (LEVELS.indexOf(level) < lowest) return;
    const time = new Date().toISOString();
    write(format === "json" ? `${JSON.stringify({ time, level, message })}\n` : `${time} ${message}\n`);
  };
  for (const fault of faults) log(fault, "error");
  return log;
}

const REPEATS = { most: 10, withinMs: 60_000 };

/** Passes on ten warnings a minute that differ only in an address, and sums up the rest in one line. */
export function summariseRepeats(log: Logger): Logger {
  const counts = new Map<string, number>();
  return (message, level) => {
    if (level !== "warn") return log(message, level);
    const kind = message.replaceAll(/(?<=\s)[\da-f.:[\]]+:\d+/g, "ADDRESS");
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    if (count <= REPEATS.most) log(message, level);
    if (count > 1) return;
    setTimeout(() => {
      const more = (counts.get(kind) ?? 0) - REPEATS.most;
      counts.delete(kind);
      if (more > 0) log(`${more} more times in the last minute: ${kind}`, level);
    }, REPEATS.withinMs).unref();
  };
}
