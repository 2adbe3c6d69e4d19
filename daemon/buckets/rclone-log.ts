import { installAdvice } from "../../runtime/system-packages.ts";

/** The SMB backend came with rclone 1.60 (its changelog). Debian builds 1.75.2 without Azure's. */
const KNOWN_CAUSES = [
  [
    /didn't find backend called "azureblob"/,
    "this node's rclone was built without Azure Blob: install rclone from rclone.org",
  ],
  [/didn't find backend called "smb"/, `this rclone is too old for SMB: ${installAdvice(["cifs-utils"])}`],
  [
    /fusermount3: mount failed: Permission denied/,
    "fusermount3 has no permission to mount on this folder: if AppArmor confines it, allow the folder in /etc/apparmor.d/local/fusermount3",
  ],
] as const;

/** The places in a log where names of files, folders and servers stand. */
const NAMES = [
  // The subject of an entry (LogPrintf in fs/log.go).
  /(?<=^\S+ \S+ (?:ERROR |NOTICE): )(?!Attempt \d+\/\d+ failed|Failed to \w+(?::| with)).*?(?=: (?:Failed to |Couldn't |error (?:read|list)ing|vfs cache: |corrupted on ))/gm,
  // Go's errors of requests, lookups and local files.
  /https?:\/\/[^\s"]*[^\s":]|(?<=\blookup )[^\s:]+/g,
  /(?<=: (?:open|mkdir|l?stat|read|write|close|rename|chtimes|symlink) )\/.*(?=: )/g,
  /(?<=file system for |directory )"(?:\\.|[^"\\])*"/g,
  // The answers of S3 and Google.
  /(?<=<(?:Key|BucketName|Resource)>)[^<]*|(?<=No such object: ).*/g,
];

/** Only the words of rclone and its servers, for a diagnosis: a user's file may be named `forbidden.txt`. */
export function withoutNames(log: string): string {
  return NAMES.reduce((text, name) => text.replaceAll(name, "NAME"), log);
}

/** The last error that rclone has logged, without its time, or else the last words of another program; null if there are none. */
export function lastErrorIn(log: string): string | null {
  const said = withoutNames(log);
  const [, known] = KNOWN_CAUSES.find(([pattern]) => pattern.test(said)) ?? [];
  if (known !== undefined) return known;
  if (!isRcloneLog(log)) {
    const last = log.trim().split("\n").at(-1) ?? "";
    return last === "" ? null : last.replace(/^gpumeshd: /, "");
  }
  const entry = findLastError(log);
  if (entry === undefined) return null;
  const [first = ""] = entry.replace(/^\S+ \S+ (?:(?:ERROR|CRITICAL|NOTICE) *: )?/, "").split("\n");
  // Azure's library begins with its own call stack, and rclone 1.53 prints S3's answer to an upload as it came.
  const [, code] = /(?:ServiceCode=|ERROR CODE: |^<Error><Code>)(\w+)/m.exec(withoutNames(entry)) ?? [];
  // The older libraries of AWS and Azure say in a later line why a request has failed.
  const [, cause] = /request failed\n(?:caused by: |\n)(.*)/.exec(entry) ?? [];
  // Of fusermount, rclone's last error has only the exit status.
  const helperErrors = /fusermount3?: exit status/.test(first)
    ? log.match(/(?<=mount helper error: ).*/g)
    : null;
  return code ?? cause ?? helperErrors?.at(-1) ?? first.trim();
}

export function isRcloneLog(text: string): boolean {
  return /^\d{4}\/\d\d\/\d\d /m.test(text);
}

/** The whole entry, which may have several lines. The count with which `rclone delete` ends would hide the cause. */
export function findLastError(log: string): string | undefined {
  return splitEntries(log)
    .filter((each) => !/failed to delete \d+ files$/m.test(each))
    .findLast((each) => /^\S+ \S+ (?:ERROR|CRITICAL|Fatal|(?:NOTICE: )?Failed)/.test(each));
}

export function splitEntries(log: string): readonly string[] {
  return log.split(/^(?=\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d )/m);
}

/** How often the newest upload that failed was tried (vfs/vfscache/writeback/writeback.go); 0 if none has failed. */
export function failedTriesIn(log: string): number {
  return Number([...log.matchAll(/vfs cache: failed to upload try #(\d+)/g)].at(-1)?.[1] ?? 0);
}
