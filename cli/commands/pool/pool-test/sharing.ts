import type { runSteps } from "./steps.ts";

/** In a job with a shared folder, each node writes a file, and must then find those of all. */
export const checkSharing: typeof runSteps = async ({ mesh, jobId, report, stepMsMax }, parts) => {
  const onAll = (line: string): Promise<readonly (readonly string[])[]> =>
    Promise.all(
      parts.map(async ({ node }) => {
        const commandLine = `timeout ${Math.ceil(stepMsMax / 1_000)} sh -c '${line}'`;
        const { code } = await mesh.exec(jobId, { node, commandLine, onOutput: () => Promise.resolve() })
          .exit;
        return code === 0 ? [] : [node];
      }),
    );
  await onAll("echo >probe.$GPUMESH_NODE_INDEX");
  const nodes = (await onAll(`test $(cat probe.* | wc -l) = ${parts.length}`)).flat();
  if (nodes.length === 0) report.notes.push(`A shared folder works on ${parts.length} nodes`);
  else report.problems.push({ nodes, step: "shared folder", message: "does not see the files of all nodes" });
};
