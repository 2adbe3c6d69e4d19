import { X509Certificate } from "node:crypto";
import { status } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { makeMesh } from "../../mesh/tls/listener.fixture.ts";
import { daemonsOnly } from "./guard.ts";

const mesh = makeMesh("mesh-1");

async function callFrom(role: "client" | "daemon") {
  const { certificatePem } = await (await mesh).issue(role, "one");
  const sslPeerCertificate = new X509Certificate(certificatePem).toLegacyObject();
  return { getAuthContext: () => ({ transportSecurityType: "ssl", sslPeerCertificate }), emit: vi.fn() };
}

it("passes a daemon's call to its handler", async () => {
  const [handle, done, call] = [vi.fn(), vi.fn(), await callFrom("daemon")];
  daemonsOnly({ handle }).handle(call, done);
  expect(handle).toHaveBeenCalledWith(call, done);
});

it("denies a user's unary and streaming calls before their handler runs", async () => {
  const [handle, done, call] = [vi.fn(), vi.fn(), await callFrom("client")];
  const service = daemonsOnly({ handle });
  service.handle(call, done);
  service.handle(call);
  expect(done.mock.calls).toMatchObject([[{ code: status.PERMISSION_DENIED }]]);
  expect(call.emit.mock.calls).toMatchObject([["error", { code: status.PERMISSION_DENIED }]]);
  expect(handle).not.toHaveBeenCalled();
});
