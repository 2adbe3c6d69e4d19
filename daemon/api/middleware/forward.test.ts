import { Metadata, status, type ServiceError } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import type { Peers } from "../../mesh/peers.ts";
import { whyRemoved } from "../../mesh/members/removed.ts";
import { Forwarder } from "./forward.ts";

/** Forwards a call that the leader refuses with these words. */
function refusedWith(details: string): Promise<unknown> {
  const peers = { connection: () => ({ api: {} }) } as unknown as Peers;
  const metadata = new Metadata();
  const error: ServiceError = Object.assign(new Error(details), {
    code: status.PERMISSION_DENIED,
    details,
    metadata,
  });
  return new Forwarder(peers, () => "n1").unary(
    { metadata },
    { name: "ann", credential: { kind: "user" } },
    (...sent) => sent[3](error),
  );
}

it("a daemon that was removed sends its callers to another one", async () => {
  const why = whyRemoved({ numbers: [], names: ["n3"] }, { meshId: "m", role: "daemon", name: "n3" });
  await expect(refusedWith(why ?? "")).rejects.toMatchObject({ code: status.UNAVAILABLE });
});

it("a refusal of the user stays one", async () => {
  await expect(refusedWith("ann is a reader")).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
});
