/** The entry point `greenwave/inspect` for a browser. `inspect.ts` documents it. */
import { browserPlatform } from '../xstate-tools/inspector-client/browser-platform.ts';
import {
  connectInspector,
  type Inspect,
  type InspectorOptions,
} from '../xstate-tools/inspector-client/client.ts';

export const createInspector = (options: InspectorOptions = {}): Inspect =>
  connectInspector(options, browserPlatform);
