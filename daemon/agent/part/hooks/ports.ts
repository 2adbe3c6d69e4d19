import { createServer } from "node:net";
import { parseAddress } from "../../../../model/text/address.ts";
import { readyUnless, type PreparationHook } from "./hook.ts";

/** Proves that the ports are free on which ranks will listen. The leader chose them, and cannot know what else listens here. */
export function freePorts(ports: readonly number[]): PreparationHook {
  return {
    begin: async ({ attempt, partIndex }) => {
      const host = parseAddress(attempt.parts[partIndex]?.address ?? "")?.host;
      const reasons = await Promise.all(ports.map((port) => portRefusal(host, port)));
      return readyUnless(reasons.find((reason) => reason !== null) ?? null);
    },
  };
}

/** @param host by which other nodes reach this one; undefined for all of its addresses */
async function portRefusal(host: string | undefined, port: number): Promise<string | null> {
  const server = createServer();
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen({ host, port }, resolve);
    });
    return null;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : String(error);
    // Behind NAT, the node does not have the address that it advertises.
    if (code === "EADDRNOTAVAIL" && host !== undefined) return portRefusal(undefined, port);
    return `the job's port ${port} is not free on ${host ?? "this node"} (${code})`;
  } finally {
    await new Promise<void>((resolve) => server.close(() => resolve()));
  }
}
