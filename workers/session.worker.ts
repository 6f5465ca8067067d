import { expose } from "comlink";
import { createSession } from "../src/session/index.ts";

/** The web worker that runs the engine for the web app. */
expose(createSession(() => performance.now()));
