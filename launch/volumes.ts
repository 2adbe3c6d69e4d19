import { isReservedPath } from "../model/job/bucket-path.ts";
import { BUCKET_KINDS, isOfPool, type Volume } from "../model/job/volume.ts";
import { expander } from "../model/text/expand.ts";
import type { LaunchRefused } from "./launch-input.ts";

/** Azure's own containers, whose names look like variables. */
const SYSTEM_CONTAINER = /^\$(?:root|web|logs|blobchangefeed)(?=\/|$)/;

/** The volumes with the job's variables replaced in their addresses. Any other `$` is part of a folder's name. */
export function expandVolumes(
  written: readonly Volume[],
  environment: Readonly<Record<string, string>>,
): { readonly kind: "volumes"; readonly volumes: readonly Volume[] } | LaunchRefused {
  const expand = expander(environment, new Map());
  const volumes: Volume[] = [];
  for (const volume of written) {
    const start = findLiteralStart(volume);
    const rest = expand.text(volume.source.slice(start.length), `volumes.${volume.path}`);
    if (rest.kind === "refused") return rest;
    const source = start + rest.text;
    // rclone would mount such an address as an empty folder. The submit has checked it only as it was written.
    if (source !== volume.source && BUCKET_KINDS.includes(volume.kind) && isReservedPath(source)) {
      const reason = `volumes.${volume.path} becomes ${source}: give a folder without "." and ".." or a name that buckets reserve`;
      return { kind: "refused", reason };
    }
    volumes.push({ ...volume, source });
  }
  return { kind: "volumes", volumes };
}

/** A job must not choose what its pool's credentials open, and a command's variables belong to its shell. */
function findLiteralStart(volume: Volume): string {
  const { kind, source } = volume;
  if (isOfPool(volume) || kind === "command") return source;
  return kind === "azureBlob" ? (SYSTEM_CONTAINER.exec(source)?.[0] ?? "") : "";
}
