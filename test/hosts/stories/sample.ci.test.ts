// Needs: root, network namespaces, python
import { describeStories } from "./stories-suite.ts";

// Short stories, one for each of nine ways to get wrong files. The long stage adds containers and refusals.
describeStories("8,21,30,43,119,184,189,263,499", false);
