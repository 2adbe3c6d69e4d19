import { beforeEach, expect, it } from "vitest";
import type { SearchJobsReply } from "../../../proto/gen/gpumesh/v1/SearchJobsReply.ts";
import type { SearchJobsRequest__Output as Search } from "../../../proto/gen/gpumesh/v1/SearchJobsRequest.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  NOW,
  propose,
  storeOfMesh,
  submitTrial,
} from "../api.fixture.ts";
import { cancelJob } from "./job-calls.ts";
import { searchJobs } from "./search-jobs.ts";
import { submitJob } from "./submit-calls.ts";

let store: MemoryStore;

// Jobs 1 and 2, sweep 3 with trial 4, and array 5. Job 2 and task 6 are cancelled.
beforeEach(async () => {
  store = await storeOfMesh();
  const context = contextOf(store);
  await submitJob(context, jobRequest("request-1", JOB_FILE), caller("alice"));
  await submitJob(context, jobRequest("request-2", JOB_FILE.replace("train", "eval")), caller("bob"));
  const sweep = { name: "search", file: "", trials: 2, atOnce: 1 };
  await propose(store, { kind: "submitSweep", at: NOW, requestId: "request-3", submittedBy: "bob", sweep });
  await submitTrial(store, 3, 0);
  await submitJob(context, jobRequest("request-4", `${JOB_FILE}array: 0-11999`), caller("alice"));
  for (const jobId of [2, 6])
    await cancelJob(context, { jobId, requestId: `cancel-${jobId}` }, caller("bob"));
});

function search(request: Partial<Search>): Promise<SearchJobsReply> {
  const all = { text: "", states: [], user: "", kind: "", arrayId: 0, sort: "", offset: 0, limit: 0 };
  return searchJobs(contextOf(store), { ...all, ...request }, caller("alice"));
}

it.each<[Partial<Search>, number[]]>([
  [{}, [5, 3, 2, 1]],
  [{ text: " EVA  bob" }, [2]],
  [{ text: "4" }, [4]],
  [{ text: "5_0" }, [6]],
  [{ text: "5_11000" }, [5]],
  [{ text: "5_12000" }, []],
  [{ arrayId: 5, text: "5_11000" }, [11_006]],
  [{ text: "TRAIN" }, [5, 4, 3, 2, 1]],
  [{ user: "bob" }, [3, 2]],
  [{ kind: "sweep" }, [3]],
  [{ sort: "name", offset: 1, limit: 2 }, [3, 1]],
  [{ arrayId: 5, sort: "-state", limit: 2 }, [6, 12_005]],
  [{ arrayId: 5, sort: "id", offset: 6_000, limit: 1 }, [6_006]],
])("%j finds %j", async (request, ids) => {
  expect((await search(request)).jobs?.map(({ id }) => id)).toEqual(ids);
});

it("counts the states that the filter leaves out", async () => {
  expect(await search({ states: ["cancelled"] })).toMatchObject({
    jobs: [{ id: 2, reason: "cancelled by bob", size: "1 CPU slot", elapsedMs: 0 }],
    total: 1,
    jobsByState: { queued: 3, cancelled: 1 },
  });
});

it.each([
  [{ sort: "colour" }, "sort by one of id, name"],
  [{ offset: 10_001 }, "narrow the search"],
  [{ text: "x".repeat(201) }, "at most 200 characters"],
])("refuses bad request %#", async (request, message) => {
  await expect(search(request)).rejects.toThrow(message);
});
