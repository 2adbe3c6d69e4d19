import { readdir } from "node:fs/promises";
import { ifExists } from "./if-exists.ts";

/** The entries of a folder; none if it does not exist. */
export async function listNames(folder: string): Promise<readonly string[]> {
  return (await ifExists(readdir(folder))) ?? [];
}
