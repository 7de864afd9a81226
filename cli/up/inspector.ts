/** The inspector server that `greenwave up --with-inspector` runs beside the district. */
import { HOSTED_INSPECTOR, isReachable } from '../../integrations/inspector/hosted-inspector.ts';
import { DEFAULT_HISTORY_MB, InspectorServer } from '../../integrations/inspector/server.ts';
import { INSPECTOR_PORT } from '../../runtime/inspector-client.ts';
import { formatInspectorLinks } from '../output/inspector-text.ts';
import { type DistrictSetup, Supervisor, type UpOptions } from './supervisor.ts';

/** Runs a district whose nodes stream to an inspector in this process. Resolves with the exit code. */
export const runWithInspector = async (
  setup: DistrictSetup,
  { frame = HOSTED_INSPECTOR, ...options }: UpOptions & { readonly frame?: URL },
): Promise<number> => {
  const isOnline = await isReachable(frame);
  const bytesMax = DEFAULT_HISTORY_MB * 2 ** 20;
  const server = new InspectorServer({ bytesMax, frame, onEvent: () => {} });
  // The usual port may be in use or, on Windows, reserved.
  const port = await server.listen(INSPECTOR_PORT).catch(() => server.listen(0));
  const onListening: DistrictSetup['onListening'] = (webUi, print) => {
    // This replaces the fragment with the access token, which the inspector's page must not reveal.
    const statecharts = webUi === undefined ? undefined : new URL('#view=charts', webUi);
    if (statecharts) server.setFallback(statecharts);
    const text = formatInspectorLinks({
      page: `http://127.0.0.1:${port}`,
      frame,
      isOnline,
      statecharts,
    });
    if (options.json) process.stderr.write(`${text}\n`);
    else print(text);
  };
  try {
    const inspect = `ws://127.0.0.1:${port}`;
    return await new Supervisor({ ...setup, onListening }, { ...options, inspect }).run();
  } finally {
    server.close();
  }
};
