import { status } from "@grpc/grpc-js";
import { afterEach, expect, it } from "vitest";
import type { FetchResultsRequest__Output } from "../../../proto/gen/gpumesh/v1/FetchResultsRequest.ts";
import { CallError } from "../../mesh/call-error.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import { sendResults } from "./send-results.ts";

let mesh: PeerServers;
afterEach(() => mesh.stop());

/** Sends a folder from n1. The leader n2 chooses itself for the copy, and answers with this error. */
async function send(error?: CallError) {
  const requests: FetchResultsRequest__Output[] = [];
  mesh = new PeerServers();
  await mesh.start("n2", {
    PlaceArtifact: ({ request }, callback) =>
      callback(null, { nodes: request.failing.includes("n2") ? [] : ["n2"] }),
    FetchResults: (call) => {
      requests.push(call.request);
      if (error) call.emit("error", error);
      else call.end();
    },
  });
  const fault = await sendResults(
    { self: "n1", directory: mesh.directory, peers: mesh.peers, leaderName: () => "n2" },
    {
      job: 1,
      attempt: 1,
      keep: 2,
      folders: [{ name: "work", path: "/data/jobs/1.1/work" }],
      user: undefined,
      onBytes: () => undefined,
      onRetry: expect.unreachable,
    },
  );
  return { fault, requests };
}

it("has the node that the leader chooses fetch the results, and report its copy", async () => {
  expect(await send()).toMatchObject({
    fault: null,
    requests: [{ node: "n1", names: ["work"], isRecorded: true }],
  });
});

it("does not retry a refusal that cannot pass", async () => {
  const { fault } = await send(new CallError(status.INVALID_ARGUMENT, "it is not a job folder"));
  expect(fault).toBe("the job's results are on only 1 of 2 nodes (outputs.keep): n2: it is not a job folder");
});

it("does not retry results that cannot be read", async () => {
  const { fault } = await send(new CallError(status.DATA_LOSS, "there is no user ada on this node"));
  expect(fault).toBe("the job's results cannot be read (outputs.keep): there is no user ada on this node");
});
