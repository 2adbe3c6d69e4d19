import { status } from "@grpc/grpc-js";
import { z } from "zod";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { hasOwnEnvironment } from "../../../model/job/component-specs.ts";
import { listComponents } from "../../../model/job/components.ts";
import { findFolderInPlace } from "../../../model/job/in-place.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { uploadedEnvironment as uploadSchema } from "../../../model/job/job-spec.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";

const ABSOLUTE_PATH = /^\/\P{Cc}{0,4095}$/u;

const folderSchema = z.string().startsWith("/", "give an absolute path").max(4_096).optional();

const submitterFactsSchema = z.object({
  code: z.object({ folder: folderSchema }).nullish(),
  submittedFrom: folderSchema,
  git: z
    .object({ commit: z.string().regex(/^[0-9a-f]{7,64}$/, "give a commit hash"), dirty: z.boolean() })
    .nullish(),
  pythonEnvironment: z
    .object({
      kind: z.enum(["conda", "venv"], "give conda or venv"),
      prefix: z.string().regex(ABSOLUTE_PATH, "give an absolute path"),
    })
    .nullish(),
  uploadedEnvironment: uploadSchema.omit({ owner: true }).nullish(),
});

/**
 * The folder, the checkout and the Python environment that the client found around the submitter.
 * Throws a CallError if they are malformed.
 */
export function submitterFacts(
  request: Partial<Pick<SubmitJobRequest__Output, keyof typeof submitterFactsSchema.shape>>,
  spec: JobSpec,
  user: Principal,
): Pick<JobSpec, "copiedFrom" | "git" | "pythonEnvironment" | "uploadedEnvironment"> {
  const parsed = submitterFactsSchema.safeParse(request);
  if (!parsed.success) {
    const faults = parsed.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`);
    throw new CallError(status.INVALID_ARGUMENT, faults.join("; "));
  }
  const { code, submittedFrom, git, pythonEnvironment, uploadedEnvironment } = parsed.data;
  const takesNone = listComponents(spec).every(hasOwnEnvironment);
  if (uploadedEnvironment && (!pythonEnvironment || takesNone))
    throw new CallError(
      status.INVALID_ARGUMENT,
      "uploadedEnvironment requires pythonEnvironment, and cannot be used with a container or setup",
    );
  if (!ABSOLUTE_PATH.test(uploadedEnvironment?.submittedFrom ?? ""))
    delete uploadedEnvironment?.submittedFrom;
  const hasOwnFolder = spec.workingDirectory === null && findFolderInPlace(spec) === null;
  const copiedFrom = code ? code.folder : hasOwnFolder && submittedFrom;
  return {
    ...(copiedFrom && { copiedFrom }),
    ...(git && { git: { commit: git.commit, ...(git.dirty && { dirty: true }) } }),
    ...(pythonEnvironment && !takesNone && { pythonEnvironment }),
    ...(uploadedEnvironment && { uploadedEnvironment: { ...uploadedEnvironment, owner: user.name } }),
  };
}
