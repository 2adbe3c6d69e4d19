type Settings = Readonly<Record<string, unknown>>;

/** One setting that differs between two versions of a record. A side that lacks it is undefined. */
export interface SettingChange {
  readonly path: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
}

/** The single settings that differ. A list is one setting. */
export function listChanges(before: unknown, after: unknown, path: readonly string[] = []): SettingChange[] {
  const [old = {}, now = {}] = [before, after];
  if (!isSettings(old) || !isSettings(now))
    return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
  const [was, is] = [new Map(Object.entries(old)), new Map(Object.entries(now))];
  return [...new Set([...was.keys(), ...is.keys()])].flatMap((name) =>
    listChanges(was.get(name), is.get(name), [...path, name]),
  );
}

/** Such as `removed limits.idle: 2h`. */
export function describeChange({ path, before, after }: SettingChange): string {
  const name = path.join(".");
  if (after === undefined) return `removed ${name}: ${formatValue(before)}`;
  if (before === undefined) return `added ${name}: ${formatValue(after)}`;
  return `changed ${name}: ${formatValue(before)} -> ${formatValue(after)}`;
}

function formatValue(value: unknown): string {
  return typeof value === "string" && /^[\w.:/@=,+-]+$/.test(value) ? value : JSON.stringify(value);
}

function isSettings(value: unknown): value is Settings {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
