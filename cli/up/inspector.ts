/** The inspector server that `greenwave up --with-inspector` runs beside the district. */
import { HOSTED_INSPECTOR, isReachable } from '../../integrations/inspector/hosted-inspector.ts';
import { inspectLocalNodes, type Selection } from '../../integrations/inspector/local-nodes.ts';
import { InspectorServer } from '../../integrations/inspector/server.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { INSPECTOR_PORT } from '../../runtime/inspector-client.ts';
import { feedSocket } from '../../runtime/live-feed/feed-address.ts';
import { assertMachines } from '../options/inspector-selection.ts';
import { formatInspectorLinks } from '../output/inspector-text.ts';
import { type DistrictSetup, Supervisor, type UpOptions } from './supervisor.ts';

/** Runs a district with an inspector in this process. Resolves with the exit code. */
export const runWithInspector = async (
  setup: DistrictSetup,
  { frame = HOSTED_INSPECTOR, ...options }: UpOptions & Selection & { readonly frame?: URL },
): Promise<number> => {
  const { district } = setup;
  const nodes = district.intersections.flatMap(nodesOf);
  const unknown = options.nodes?.find((node) => !nodes.includes(node));
  if (unknown !== undefined)
    throw new OperatorError(`--nodes: ${unknown} is not one of ${nodes.join(', ')}`);
  await assertMachines(options.machines);
  const isOnline = await isReachable(frame);
  const server = new InspectorServer({ frame, onEvent: () => {} });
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
  const paths = nodes.map((node) => feedSocket(district, node));
  const feeds = inspectLocalNodes(server, () => paths, options);
  try {
    return await new Supervisor({ ...setup, onListening }, options).run();
  } finally {
    feeds.close();
    server.close();
  }
};
