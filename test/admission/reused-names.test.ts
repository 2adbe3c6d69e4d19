import { randomUUID, X509Certificate } from "node:crypto";
import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import type { IssueToUserReply } from "../../proto/gen/gpumesh/v1/IssueToUserReply.ts";
import { usersFrom } from "../../daemon/leader/membership.ts";
import { Directory } from "../../daemon/mesh/members/directory.ts";
import { makeMesh } from "../../daemon/mesh/tls/listener.fixture.ts";
import { createKeyAndRequest } from "../../daemon/security/ca.ts";
import {
  contextOf,
  machine,
  MESH_ID,
  NOW,
  propose,
  SECRET,
  storeOfMesh,
} from "../../daemon/api/api.fixture.ts";
import { authenticate } from "../../daemon/api/middleware/authenticate.ts";
import { forwardedFor } from "../../daemon/api/middleware/forward.ts";
import { join } from "../../daemon/api/nodes/join-service.ts";
import { userCertificates } from "../../daemon/api/users/user-certificates.ts";

function callWith(certificatePem: string, fields: object = {}): never {
  const sslPeerCertificate = new X509Certificate(certificatePem);
  return { metadata: new Metadata(), getAuthContext: () => ({ sslPeerCertificate }), ...fields } as never;
}

/** The user ada had credentials from `init`, was removed, and is a reader now. */
async function meshWithReusedName() {
  const mesh = await makeMesh(MESH_ID);
  const store = await storeOfMesh(mesh.authority);
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const revoked = (await mesh.issue("client", "ada")).certificatePem;
  const ada = () => ({ at: NOW, requestId: randomUUID(), name: "ada", by: "admin" });
  await propose(store, { kind: "setPerson", ...ada() });
  await propose(store, { kind: "removePerson", ...ada() });
  await propose(store, { kind: "setPerson", ...ada() });
  await propose(store, { kind: "setPerson", ...ada(), role: "reader" });
  const directory = new Directory(MESH_ID, [], undefined, undefined, usersFrom(store.view()));
  const daemon = (await mesh.issue("daemon", "one")).certificatePem;
  return { context: contextOf(store, { directory }), revoked, daemon };
}

it("revoked credentials stay revoked when their name is used again", async () => {
  const mesh = await meshWithReusedName();
  expect(() => authenticate(mesh.context, callWith(mesh.revoked))).toThrow("ada has no access");
});

it("credentials and join give working credentials for a name that is used again", async () => {
  const { context, daemon } = await meshWithReusedName();
  const { requestPem } = await createKeyAndRequest("ada");
  const request = { name: "ada", certificateRequest: requestPem };
  const { certificate = "" } = await new Promise<IssueToUserReply>((resolve, reject) => {
    const handlers = userCertificates(context, () => null);
    handlers.Issue(callWith(daemon, { request }), (error, reply) => (reply ? resolve(reply) : reject(error)));
  });
  const token = { requestId: randomUUID(), tokenId: "t1", tokenSecret: SECRET };
  const joining = { ...request, ...token, clientCertificateRequest: requestPem };
  const { clientCertificate = "" } = await join(context, joining, null);
  for (const pem of [certificate, clientCertificate])
    expect(authenticate(context, callWith(pem)).role).toBe("reader");
});

it("the new user's calls pass through another daemon, which forwards no number", async () => {
  const { context, daemon } = await meshWithReusedName();
  const metadata = forwardedFor({ name: "ada", credential: { kind: "user" } });
  expect(authenticate(context, callWith(daemon, { metadata })).role).toBe("reader");
});
