export type LogStreamName = "stdout" | "stderr";

/** A part of a job's logs. */
export type LogPiece =
  | {
      readonly kind: "data";
      /** Set in the logs of a job with components. */
      readonly component?: string;
      readonly attempt: number;
      /** E.g. `task-0`. */
      readonly command: string;
      readonly stream: LogStreamName;
      /** Position of the first byte of `data` in that command's stream. */
      readonly offset: number;
      readonly data: Uint8Array;
      /** With `timestamps`: when the job wrote `data` (Unix ms), or up to 1 s later. Absent if that is not known. */
      readonly writtenAtMs?: number;
      /** Output before this piece was dropped at the log limit, and `data` is a line that says so. */
      readonly afterGap?: true;
    }
  /** The rest of this log is lost: nothing more of it will come. */
  | {
      readonly kind: "lost";
      /** Set in the logs of a job with components. */
      readonly component?: string;
      readonly attempt: number;
      readonly command: string;
      readonly stream: LogStreamName;
      /** The node that held it. */
      readonly node: string;
      /** One line. */
      readonly reason: string;
      /** The log was read to the end of a copy, or of what a reboot has left. Whether the job wrote more is not known. */
      readonly fromCopy?: true;
    };

/** Such as `stdout of task-0`, or `stdout of task-0 of gen`. */
export function nameLog({ stream, command, component }: LogPiece): string {
  return `${stream} of ${command}${component === undefined ? "" : ` of ${component}`}`;
}
