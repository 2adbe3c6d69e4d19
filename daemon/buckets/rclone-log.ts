/** The SMB backend came with rclone 1.60 (its changelog). */
const KNOWN_CAUSES = [
  [/didn't find backend called "smb"/, "this rclone is too old for SMB: apt-get install cifs-utils"],
  [
    /fusermount3: mount failed: Permission denied/,
    "fusermount3 has no permission to mount on this folder: if AppArmor confines it, allow the folder in /etc/apparmor.d/local/fusermount3",
  ],
] as const;

/** The last error that rclone has logged, without its time, or else the last words of another program; null if there are none. */
export function lastErrorIn(log: string): string | null {
  const [, known] = KNOWN_CAUSES.find(([pattern]) => pattern.test(log)) ?? [];
  if (known !== undefined) return known;
  if (!/^\d{4}\/\d\d\/\d\d /m.test(log)) {
    const last = log.trim().split("\n").at(-1) ?? "";
    return last === "" ? null : last.replace(/^gpumeshd: /, "");
  }
  const entries = log.split(/^(?=\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d )/m);
  const entry = entries.findLast((each) => /^\S+ \S+ (?:ERROR|CRITICAL|Fatal|Failed)/.test(each));
  if (entry === undefined) return null;
  const [first = ""] = entry.replace(/^\S+ \S+ (?:(?:ERROR|CRITICAL) *: )?/, "").split("\n");
  // Azure's library begins with its own call stack.
  const [, azure] = /(?:ServiceCode=|ERROR CODE: )(\w+)/.exec(entry) ?? [];
  return azure === undefined ? first.trim() : azure;
}

/** How often the newest upload that failed was tried (vfs/vfscache/writeback/writeback.go); 0 if none has failed. */
export function failedTriesIn(log: string): number {
  return Number([...log.matchAll(/vfs cache: failed to upload try #(\d+)/g)].at(-1)?.[1] ?? 0);
}
