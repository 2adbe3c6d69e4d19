import type { Directory } from "../mesh/members/directory.ts";
import { DataFolder, type DaemonConfig, type Bootstrap, type JoinAttempt } from "./data-folder.ts";

/** A data folder that accepts a given number of documents, and then fails like a full disk. */
export class FullFolder extends DataFolder {
  #left: number;

  constructor(path: string, documents: number) {
    super(path);
    this.#left = documents;
  }

  override async writeConfig(config: DaemonConfig): Promise<void> {
    this.#take();
    await super.writeConfig(config);
  }

  override async writeBootstrap(meshBootstrap: Bootstrap): Promise<void> {
    this.#take();
    await super.writeBootstrap(meshBootstrap);
  }

  override async writeJoinAttempt(attempt: JoinAttempt): Promise<void> {
    this.#take();
    await super.writeJoinAttempt(attempt);
  }

  override async writeDirectory(directory: Directory): Promise<void> {
    this.#take();
    await super.writeDirectory(directory);
  }

  #take(): void {
    this.#left -= 1;
    if (this.#left < 0) throw new Error("ENOSPC: no space left on device");
  }
}
