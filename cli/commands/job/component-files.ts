import type { JobFile, Mesh } from "../../client/client.ts";

type Listing = Awaited<ReturnType<Mesh["jobFiles"]>>;

export interface ComponentFile extends JobFile {
  /** The name of its component, unless that is the main one. */
  readonly sidecar?: string;
  /** The number by which it is read, if that is not the job's. */
  readonly jobId?: number;
}

/** The listing of a job's main component, with the same attempt of its other components. */
export async function withSidecars(
  mesh: Mesh,
  main: Listing,
  awaitSave = false,
): Promise<Omit<Listing, "files"> & { readonly files: readonly ComponentFile[] }> {
  const { sidecars = [], attempt = 0 } = main;
  const others = sidecars.map(async ({ id, name }) => {
    const listing = await mesh.jobFiles(id, { attempt, awaitSave });
    return {
      ...listing,
      files: listing.files.map((file) => ({ ...file, sidecar: name, jobId: id })),
      faults: listing.faults.map(({ node, reason }) => ({ node, reason: `component ${name}: ${reason}` })),
    };
  });
  const all = [main, ...(await Promise.all(others))];
  return {
    ...main,
    files: all.flatMap(({ files }) => files),
    faults: all.flatMap(({ faults }) => faults),
    edited: all.flatMap(({ edited = [] }) => edited),
    rebooted: [...new Set(all.flatMap(({ rebooted = [] }) => rebooted))],
  };
}
