import { HIGH_PORTS, PRIVILEGED_PORT } from "../../../daemon/agent/hub/endpoint-url.ts";
import { DESCRIBE_MS_MAX } from "../../../daemon/agent/hub/upstream.ts";
import { itStates, seconds } from "./stated.ts";

itStates("docs/reference/hub.md", [
  `gives none within ${seconds(DESCRIBE_MS_MAX)}`,
  `listens on port ${PRIVILEGED_PORT}`,
  `a port from ${HIGH_PORTS.first} on`,
]);
