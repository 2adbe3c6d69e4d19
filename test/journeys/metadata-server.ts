/** A metadata service like AWS's, on the loopback of this process. It sends its URL to its parent, which sends the time of an eviction. */
import { MetadataService } from "../harness/metadata-service.ts";

const service = await MetadataService.start("aws");
process.on("message", (endsAtMs: number) => service.announce(new Date(endsAtMs)));
process.send?.(service.url);
