/** An error as it crosses a stream or leaves a process. Its name says what kind it is. */
export type Fault = Pick<Error, "name" | "message">;

/** A stream or a process has ended early. The transfer may resume. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

export function toFault(error: unknown): Fault {
  const { name, message, code }: NodeJS.ErrnoException =
    error instanceof Error ? error : new Error(String(error));
  if (code !== "ENOSPC" && code !== "EDQUOT") return { name, message };
  return {
    name: "DiskFull",
    message:
      code === "EDQUOT"
        ? "a disk quota is used up: raise it, or delete files, for example with gpumesh job remove"
        : "the disk is full, or out of inodes: delete files, for example with gpumesh job remove",
  };
}

export function toError({ name, message }: Fault): Error {
  return name === "Interrupted" ? new Interrupted(message) : Object.assign(new Error(message), { name });
}

const FRUITLESS_TRIES_MAX = 2;

/** Repeats an interrupted transfer for as long as it makes progress, which it reports by calling `moved`. */
export async function resuming<T>(transfer: (moved: () => void) => Promise<T>): Promise<T> {
  let fruitless = 0;
  const moved = (): void => void (fruitless = 0);
  for (;;) {
    try {
      fruitless += 1;
      return await transfer(moved);
    } catch (error) {
      if (!(error instanceof Interrupted) || fruitless === FRUITLESS_TRIES_MAX) throw error;
    }
  }
}
