type Counts = Readonly<Record<string, number>>;

/** The nodes of a reply of GetMesh, such as `2 drained, 1 lost`. */
export function describeNodeCounts({
  nodesByState,
  nodesByDisplayState = {},
}: {
  readonly nodesByState: Counts;
  readonly nodesByDisplayState?: Counts;
}): string {
  const counts = Object.keys(nodesByDisplayState).length > 0 ? nodesByDisplayState : nodesByState;
  return (
    Object.entries(counts)
      .map(([state, count]) => `${count} ${state}`)
      .join(", ") || "none"
  );
}
