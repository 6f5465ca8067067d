import { expose } from "comlink";
import { createLevelChecker } from "../src/checkers/index.ts";

/** The thread in which a run's history is held against consistency models. */
expose(createLevelChecker());
