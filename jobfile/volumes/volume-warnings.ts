import { BUCKET_KINDS, VOLUME_KINDS, type VolumeKind } from "../../model/job/volume.ts";
import { warnOfScript } from "../script-warning.ts";
import { toVolumes, type NormalisedVolume } from "./volumes.ts";

/** The kinds whose tool in daemon/volumes/ reads each setting. The schema refuses those of S3 for other kinds. */
const READERS: readonly (readonly [keyof NormalisedVolume, readonly VolumeKind[]])[] = [
  ["options", ["nfs", "smb"]],
  ["endpoint", BUCKET_KINDS],
  ["user", [...BUCKET_KINDS, "smb"]],
  ["secret", [...BUCKET_KINDS, "smb", "rclone"]],
  ["readOnly", VOLUME_KINDS.filter((kind) => kind !== "command")],
];

/** Warns of the first setting that each volume ignores, and of mount commands that pass over a failure. */
export function warnOfVolumes(volumes: Readonly<Record<string, NormalisedVolume>> = {}): readonly string[] {
  return toVolumes(volumes).flatMap(({ path, kind }) => {
    const written = volumes[path] ?? {};
    const ofCommand = warnOfScript(`volumes.${path}.command`, written.command);
    const [unused] = READERS.find(([name, kinds]) => name in written && !kinds.includes(kind)) ?? [];
    if (unused === undefined) return ofCommand;
    const cure = kind === "command" ? "put it into the mount command" : "remove it";
    return [...ofCommand, `volumes.${path}.${unused} has no effect on ${kind} volumes: ${cure}`];
  });
}
