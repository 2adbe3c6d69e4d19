import { SOURCES_MAX } from "../../../daemon/api/jobs/sweep-attachments.ts";
import { CONNECTIONS, WRONG_COPIES_MAX } from "../../../daemon/artifacts/trees/hub-download.ts";
import { AT_ONCE_MAX, DENIALS_MAX } from "../../../daemon/leader/hub-downloads.ts";
import { HUB_FILES_MAX } from "../../../model/data/hub-files.ts";
import { itStates } from "./stated.ts";

itStates("docs/reference/hub.md", [
  `${HUB_FILES_MAX.toLocaleString("en")} files of one repository`,
  `may read ${SOURCES_MAX} different ones`,
  `uses ${CONNECTIONS} connections`,
  `runs ${AT_ONCE_MAX} downloads at a time`,
  `after ${WRONG_COPIES_MAX} wrong copies`,
  `counts after ${DENIALS_MAX} tries`,
]);
