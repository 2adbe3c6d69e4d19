import "../../package/strip-types.js";

/** The program of a FileChild. */
await import("./serve-files.ts");
