import { join } from "node:path";
import { z } from "zod";
import { errorMessage } from "../../../runtime/errors.ts";
import { readDisposable, writeDisposable } from "../../../runtime/node-files.ts";
import type { Gpu } from "../../../model/node/inventory.ts";

const record = z.object({ indexes: z.string(), uuids: z.array(z.string()) });

/** Of a machine's GPUs, those that the mesh may use. */
export type OfferGpus = (all: readonly Gpu[]) => readonly Gpu[];

/**
 * Leaves out the GPUs with these indexes, and those that had them when the setting was new: after a boot without one
 * card, the later cards have other indexes.
 */
export function excludeGpus(
  indexes: readonly number[],
  dataDir: string,
  warn: (text: string) => void,
): OfferGpus {
  const file = join(dataDir, "excluded-gpus.json");
  const known = readDisposable(file, (text) => record.parse(JSON.parse(text)));
  let uuids = known?.indexes === indexes.join() ? known.uuids : undefined;
  return (all) => {
    if (uuids === undefined && all.length > 0 && (indexes.length > 0 || known !== undefined)) {
      uuids = all.filter(({ index }) => indexes.includes(index)).map(({ uuid }) => uuid);
      if (uuids.length < indexes.length)
        warn(`GPUs: --exclude-gpus names ${indexes.join()}, but this machine has only ${all.length}`);
      try {
        writeDisposable(file, JSON.stringify({ indexes: indexes.join(), uuids }));
      } catch (error) {
        warn(`GPUs: cannot record the excluded ones for the next daemon: ${errorMessage(error)}`);
      }
    }
    return all.filter(({ index, uuid }) => !indexes.includes(index) && uuids?.includes(uuid) !== true);
  };
}
