import { env } from "node:process";

/** Loaded before each test file. The worker has its cache by now, and the programs that it starts choose theirs as for users. */
delete env["NODE_COMPILE_CACHE"];
