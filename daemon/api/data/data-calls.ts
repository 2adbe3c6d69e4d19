import { status } from "@grpc/grpc-js";
import { readersOfData } from "../../../scheduler/explain/data-sets.ts";
import { unknownName } from "../../../scheduler/jobfile/nearest-name.ts";
import { jobSpec } from "../../../scheduler/model/job/job-spec.ts";
import type { ListDataSetsReply } from "../../../proto/gen/gpumesh/v1/ListDataSetsReply.ts";
import type { ListDataSetsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListDataSetsRequest.ts";
import type { SetDataSetReply } from "../../../proto/gen/gpumesh/v1/SetDataSetReply.ts";
import type { SetDataSetRequest__Output } from "../../../proto/gen/gpumesh/v1/SetDataSetRequest.ts";
import { checkName, checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../call-error.ts";

/** Voters of an older format do not know the command, and nodes would start jobs without their data. */
const DATA_FORMAT = 2;
const TREE_FORMAT = 3;

export async function setDataSet(
  context: ApiContext,
  { requestId, name, content: asked, files, fileBytes, tree }: SetDataSetRequest__Output,
  by: string,
): Promise<SetDataSetReply> {
  checkRequestId(requestId);
  checkName(name);
  const code = asked ? jobSpec.shape.code.safeParse(asked).data : undefined;
  if (asked && code === undefined)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "the content of the data set is not what PutContent returned",
    );
  const view = (await freshStore(context)).view();
  const format = view.mesh?.format ?? 0;
  if (format < DATA_FORMAT)
    throw new CallError(
      status.FAILED_PRECONDITION,
      "some nodes run an older gpumesh, which has no data sets: upgrade them first",
    );
  if (tree && format < TREE_FORMAT)
    throw new CallError(
      status.FAILED_PRECONDITION,
      "some nodes run an older gpumesh, which reads no trees: upgrade them first",
    );
  const known = view.mesh?.dataSets?.map((one) => one.name) ?? [];
  if (code === undefined && !known.includes(name) && view.answerTo(requestId) === null)
    throw new CallError(status.NOT_FOUND, unknownName("data set", name, known));
  const size = fileBytes !== undefined && format >= TREE_FORMAT && { fileBytes };
  const content = code === undefined ? null : { ...code, files, ...size, ...(tree && { tree }) };
  const command = { kind: "setDataSet", at: context.now(), requestId, name, content, by } as const;
  await resultOf(storeOf(context).propose(command));
  return {};
}

export async function listDataSets(
  context: ApiContext,
  _request: ListDataSetsRequest__Output,
): Promise<ListDataSetsReply> {
  const view = (await freshStore(context)).view();
  const readers = readersOfData(view);
  const dataSets = view.mesh?.dataSets ?? [];
  return {
    takesTrees: (view.mesh?.format ?? 0) >= TREE_FORMAT,
    dataSets: dataSets.map(({ name, files, bytes, fileBytes, putBy, putAt, nodes }) => {
      const facts = { name, files, bytes: fileBytes ?? bytes, putBy, putAtMs: putAt };
      return { ...facts, nodes: [...nodes], jobs: [...(readers.get(name) ?? [])] };
    }),
  };
}
