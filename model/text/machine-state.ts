const WORDS: Readonly<Record<string, string>> = { asked: "ordered", made: "starting", unwanted: "deleting" };

/** The users' word for the state of a pool's machine. */
export function describeMachineState(state: string): string {
  return WORDS[state] ?? state;
}
