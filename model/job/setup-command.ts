const NAME = /^setup-(\d{1,9})$/;

/** The command that sets up what the job's code needs, on one node of the gang. */
export function setupCommand(partIndex: number): string {
  return `setup-${partIndex}`;
}

/** The node of the gang, from 0 on, on which this set-up runs; null if the command is none. */
export function partOfSetup(command: string): number | null {
  const index = NAME.exec(command)?.[1];
  return index === undefined ? null : Number(index);
}
