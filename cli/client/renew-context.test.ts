import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { freezeTime } from "../../runtime/frozen-time.fixture.ts";
import type { CertificatesHandlers } from "../../proto/gen/gpumesh/v1/Certificates.ts";
import { readContext } from "./context.ts";
import { renewContext } from "./renew-context.ts";
import {
  deadAddress,
  failure,
  makeTestMesh,
  serve,
  writeContext,
  type TestMesh,
  type TestServer,
} from "./test-mesh.fixture.ts";

const MINUTE_MS = 60_000;
let folder: string;
let mesh: TestMesh;
let server: TestServer;
let time: Disposable;
let asked: string[];
let answer: CertificatesHandlers["Renew"];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "gm-renew-"));
  // It began two hours ago, so two thirds of its life are over.
  mesh = await makeTestMesh(new Date(Date.now() + 30 * MINUTE_MS));
  asked = [];
  const renewed = await mesh.renewed();
  answer = (_, callback) => callback(null, { certificate: renewed, authorities: mesh.ca });
  const Renew: CertificatesHandlers["Renew"] = (call, callback) => {
    asked.push(call.request.certificate);
    answer(call, callback);
  };
  server = await serve(mesh, {}, 0, {
    Renew,
    LogIn: (_, callback) => callback(failure(status.UNIMPLEMENTED, "")),
  });
  writeContext(folder, mesh, [await deadAddress(), server.address]);
  time = freezeTime();
});

afterEach(async () => {
  time[Symbol.dispose]();
  await server.stop();
  rmSync(folder, { recursive: true });
});

it("renews the certificate of a context after two thirds of its life, and nothing else", async () => {
  const before = await readContext(folder);
  await renewContext(folder, before);
  const after = await readContext(folder, new Date(Date.now() + 300 * 24 * 60 * MINUTE_MS));
  expect(asked).toEqual([before.certificate]);
  expect(after.certificate).not.toBe(before.certificate);
  expect({ ...after, certificate: before.certificate }).toEqual(before);
  await renewContext(folder, after);
  expect(asked).toHaveLength(1);
});

it("changes nothing and is no error when the mesh refuses or the folder cannot be written", async () => {
  const context = await readContext(folder);
  await renewContext("/proc/self", context);
  answer = (_, callback) => callback(failure(status.UNIMPLEMENTED, "an old daemon"));
  await renewContext(folder, context);
  answer = (_, callback) => callback(null, { certificate: mesh.daemon.certificate, authorities: mesh.ca });
  await renewContext(folder, context);
  expect(asked).toHaveLength(2);
  expect(readFileSync(join(folder, "client.pem"), "utf8")).toBe(context.certificate);
});

it("gives up after 2 s while nobody answers", async () => {
  answer = () => void vi.advanceTimersByTime(2_000);
  await renewContext(folder, await readContext(folder));
  expect(asked).toHaveLength(1);
});
