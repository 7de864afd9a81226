/** The inspector server that `greenwave up --with-inspector` runs beside the district. */

import { nodesOf } from '../../protocol/district/queries.ts';
import { INSPECTOR_PORT } from '../../runtime/district/inspector-client.ts';
import { feedSocket } from '../../runtime/district/live-feed/feed-address.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Selection } from '../../visualizer/inspector/local-nodes.ts';
import { selectFrame } from '../../visualizer/inspector/page.ts';
import { startLocalInspector } from '../../visualizer/server/local-inspector.ts';
import { assertMachines } from '../options/inspector-selection.ts';
import type { StatelyOptions } from '../options/stately-options.ts';
import { type DistrictSetup, Supervisor, type UpOptions } from './supervisor.ts';

/** Runs a district with an inspector in this process. Resolves with the exit code. */
export const runWithInspector = async (
  setup: DistrictSetup,
  options: UpOptions & Selection & StatelyOptions,
): Promise<number> => {
  const { district } = setup;
  const nodes = district.intersections.flatMap(nodesOf);
  const unknown = options.nodes?.find((node) => !nodes.includes(node));
  if (unknown !== undefined)
    throw new OperatorError(`--nodes: ${unknown} is not one of ${nodes.join(', ')}`);
  await assertMachines(options.machines);
  const paths = nodes.map((node) => feedSocket(district, node));
  const start = (port: number) =>
    startLocalInspector(port, {
      ...selectFrame(options),
      listPaths: () => paths,
      selection: options,
      onEvent: () => {},
    });
  // The usual port may be in use or, on Windows, reserved.
  const inspector = await start(INSPECTOR_PORT).catch(() => start(0));
  const onListening: DistrictSetup['onListening'] = (print) => {
    const text = `Inspector: ${inspector.page}`;
    if (options.json) process.stderr.write(`${text}\n`);
    else print(text);
  };
  try {
    return await new Supervisor({ ...setup, onListening }, options).run();
  } finally {
    inspector.close();
  }
};
