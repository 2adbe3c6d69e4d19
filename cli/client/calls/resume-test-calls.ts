import { randomUUID } from "node:crypto";
import type { ResumeTest__Output as ResumeTest } from "../../../proto/gen/gpumesh/v1/ResumeTest.ts";
import type { ResumeTestPlan__Output as ResumeTestPlan } from "../../../proto/gen/gpumesh/v1/ResumeTestPlan.ts";
import type { Connection } from "../connection.ts";

export interface ResumeTestCalls {
  /** The work that `testResume` would put at risk now. Throws for a job that cannot be tested. */
  planResumeTest(id: number): Promise<ResumeTestPlan>;
  /** Stops the attempt as fair preemption would, and restarts the job on its nodes. A job that is not at its mark runs on. */
  testResume(
    id: number,
    attempt: number,
    options?: { readonly requestId?: string },
  ): Promise<{ readonly isStopped: boolean }>;
  /** The evidence of the job's newest test so far. */
  resumeTest(id: number): Promise<ResumeTest>;
}

export function resumeTestCalls(connection: Connection): ResumeTestCalls {
  return {
    planResumeTest: (jobId) => connection.unary("planResumeTest", { jobId }),
    testResume: (jobId, attempt, { requestId = randomUUID() } = {}) =>
      connection.unary("testResume", { jobId, attempt, requestId }),
    resumeTest: (jobId) => connection.unary("getResumeTest", { jobId }),
  };
}
