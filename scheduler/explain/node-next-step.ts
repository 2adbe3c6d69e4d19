/** The fields of the API's `Node` that say how it stands. */
export interface NodeStatus {
  readonly name: string;
  readonly state: string;
  readonly shares: readonly { readonly jobId: number }[];
}

/** The command that a user who looks at the node most likely needs next, and its purpose. */
export function nextStep({ name, state, shares }: NodeStatus): {
  readonly command: string;
  readonly purpose: string;
} {
  const [share] = shares;
  switch (state) {
    case "joining":
      return {
        command: "gpumeshd run",
        purpose: "on that machine, with the same --data FOLDER as when it joined",
      };
    case "lost":
      // Jobs that were never fenced still count as running there.
      return share === undefined
        ? {
            command: "gpumeshd run",
            purpose: "on that machine, with the same options as before, if its daemon is down",
          }
        : {
            command: `gpumesh node confirm-dead ${name}`,
            purpose: "if the machine is gone for good; otherwise start its daemon",
          };
    case "draining":
      return share === undefined
        ? {
            command: `gpumesh node resume ${name}`,
            purpose: "when maintenance is done; no jobs are running on the node",
          }
        : { command: `gpumesh node drain ${name} --move`, purpose: "to start its jobs elsewhere now" };
    case "preparing":
      return { command: "gpumesh node list", purpose: "until it is idle" };
    case "unhealthy":
      return { command: `gpumesh node drain ${name} --reason TEXT`, purpose: "before you repair it" };
    default:
      return share === undefined
        ? { command: `gpumesh node drain ${name} --reason TEXT`, purpose: "before maintenance" }
        : { command: `gpumesh job show ${share.jobId}`, purpose: "to see the job on this node" };
  }
}
