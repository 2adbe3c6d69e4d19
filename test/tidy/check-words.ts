import { join, relative } from "node:path";
import { formatComplaint, readProject } from "./source-file.ts";
import { publicNames, wordComplaints } from "./words.ts";

/** `npm run check:words [PATH...]` lists the retired words in these files and folders, or in the whole project. */
const root = join(import.meta.dirname, "../..");
const wanted = process.argv.slice(2).map((path) => relative(root, path));
const files = readProject(root);
const allowed = publicNames(files);
const complaints = files
  .filter(({ path }) => wanted.length === 0 || wanted.some((start) => path.startsWith(start)))
  .flatMap((file) => wordComplaints(file, allowed));
for (const complaint of complaints) console.log(formatComplaint(complaint));
process.exitCode = complaints.length === 0 ? 0 : 1;
