import "../../../package/strip-types.js";

/** The program of the fork server. */
await import("./serve.ts");
