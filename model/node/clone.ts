/** Tells the operator of a machine that was made from another node's disk what to do. */
export function whyCloneIsRefused(name: string, address: string): string {
  return (
    `node ${name} is running at ${address}, and this machine has a copy of its data folder, as after cloning a VM. ` +
    "To make this machine a new node, delete its data folder, then: gpumesh join TOKEN --name NAME"
  );
}
