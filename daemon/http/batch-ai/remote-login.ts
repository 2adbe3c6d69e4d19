import type { NodeId } from "../../../model/ids.ts";
import { activeAttempt, type JobSummary } from "../../../model/job/job.ts";
import { parseAddress } from "../../../model/text/address.ts";
import { page, placeOfPage } from "./page.ts";
import { resourceOf } from "./resource-id.ts";
import type { AuthorizedRequest, Reply } from "./route.ts";

const SSH_PORT = 22;

/** The nodes of the newest attempt, the first one of the job first. */
export function nodesOf(job: JobSummary): readonly NodeId[] {
  return activeAttempt(job)?.parts.map(({ node }) => node) ?? job.history.at(-1)?.nodes ?? [];
}

/** Where the nodes of a cluster or of a job are, as far as the mesh still has them. */
export function listRemoteLoginInformation(asked: AuthorizedRequest): Promise<Reply> {
  const { pool, job } = resourceOf(asked);
  const view = asked.store.view();
  const { nodes } = view;
  const record = job === undefined ? undefined : view.job(job);
  const names =
    record === undefined
      ? [...nodes.values()].flatMap(({ id, facts }) => (facts?.pool === pool ? id : []))
      : nodesOf(record);
  const after = placeOfPage(asked) ?? "";
  return page(
    asked,
    names
      .toSorted()
      .filter((name) => name > after)
      .flatMap((name) => {
        const { host = "" } = parseAddress(nodes.get(name)?.facts?.address ?? "") ?? {};
        const login = { nodeId: name, ipAddress: host, port: SSH_PORT };
        return host === "" ? [] : [{ place: name, present: () => login }];
      }),
  );
}
