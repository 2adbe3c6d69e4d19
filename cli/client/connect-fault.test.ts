import { Metadata, status } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { ApiError } from "./api-error.ts";
import { BrokenCall, callErrorOf } from "./broken-call.ts";
import { callFaultOf } from "./connect-fault.ts";

const unconnected = "No connection established. Last error: ";

describe("what a failed call says", () => {
  it.each([
    [`${unconnected}connect ECONNREFUSED 10.0.0.1:7480`, /^nothing listens there/, false, false],
    ["Name resolution failed for target dns:nowhere:7480", /host name/, false, false],
    [`${unconnected}self-signed certificate in certificate chain`, /another mesh/, false, true],
    [`${unconnected}certificate has expired`, /has expired/, false, true],
    [`${unconnected}write EPROTO: wrong version number`, /not a gpumesh daemon/, false, true],
    [
      "No connection established. Last error: Failed to connect (2026-05-01T12:00:00.000Z). Resolution note: ",
      /^the daemon closed the connection, most likely .*; see the daemon's log/,
      false,
      false,
    ],
    ["Connection dropped", /connection was closed/, false, false],
    [`${unconnected}something new`, /something new/, false, false],
    ["this daemon knows no leader\nsecond line", /^this daemon knows no leader$/, true, false],
    ["", /^no reason given$/, true, false],
  ])("%j", (details, error, answered, permanent) => {
    const fault = callFaultOf(details);
    expect(fault.error).toMatch(error);
    expect(fault).toMatchObject({ answered, permanent });
  });
});

describe("an error of a call", () => {
  const map = (code: status, details: string, shape: "unary" | "stream" = "unary"): unknown =>
    callErrorOf(Object.assign(new Error(details), { code, details, metadata: new Metadata() }), shape);

  it("can be tried again, or is the mesh's answer", () => {
    expect(map(status.UNAVAILABLE, "x")).toBeInstanceOf(BrokenCall);
    expect(map(status.CANCELLED, "x")).toBeInstanceOf(BrokenCall);
    expect(map(status.DEADLINE_EXCEEDED, "x")).toMatchObject({ name: "BrokenCall", timedOut: true });
    expect(map(status.NOT_FOUND, "no job")).toEqual(new ApiError("NOT_FOUND", "no job"));
    expect(map(status.INVALID_ARGUMENT, "x")).toMatchObject({ name: "ApiError", code: "INVALID_ARGUMENT" });
  });

  it("inside a daemon ends a unary call, and lets a stream be opened again", () => {
    expect(map(status.INTERNAL, "the daemon failed: x")).toBeInstanceOf(ApiError);
    expect(map(status.INTERNAL, "the daemon failed: x", "stream")).toBeInstanceOf(BrokenCall);
    expect(map(status.INTERNAL, "Received RST_STREAM with code 2")).toBeInstanceOf(BrokenCall);
  });

  it("of another kind is returned as it is", () => {
    const error = new TypeError("a defect");
    expect(callErrorOf(error, "unary")).toBe(error);
    expect(callErrorOf(null, "unary")).toBe(null);
  });
});
