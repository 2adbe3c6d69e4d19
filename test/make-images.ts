import { baseImage } from "./chaos/image.ts";
import { openMpiFiles } from "./hosts/open-mpi-files.ts";

/** Makes the images that several suites use. They run side by side, and most cannot reach a package mirror. */
await Promise.all([baseImage(), openMpiFiles()]);
