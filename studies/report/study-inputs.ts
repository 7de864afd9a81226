/** Produces the parts of a study that every command needs: its conditions and its diagrams. */
import { basename } from 'node:path';
import { readInstalledVersion } from '../../formats/sumo/io/executables.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { buildTimeSpace, type TimeSpaceView } from '../diagrams/diagrams.ts';
import { formatTimeOfDay } from '../diagrams/svg.ts';
import type { TimeSpaceDiagram } from '../diagrams/time-space-diagram.ts';
import { type ProgramRecordingOptions, recordPrograms } from '../drive/program-recording.ts';
import type { Condition } from './study.ts';

/** Names the installed SUMO with its version. */
export const describeSimulator = async (): Promise<string> =>
  `SUMO ${(await readInstalledVersion(process.env)) ?? '(unknown version)'}`;

/** Describes a scenario. `teleportS` is SUMO's `--time-to-teleport`. */
export const describeScenario = (
  { file, network, routes, beginS, endS }: SumoScenario,
  { teleportS, sumo }: { readonly teleportS: number; readonly sumo?: string | undefined },
): Condition[] => [
  ['Scenario', basename(file)],
  ['Network and demand', [network, ...routes].map((path) => basename(path)).join(', ')],
  [
    'Simulated period',
    `${formatTimeOfDay(beginS)} to ${endS === undefined ? 'the last arrival' : formatTimeOfDay(endS)}`,
  ],
  ['Simulator', sumo ?? 'Eclipse SUMO'],
  ['Stuck vehicles', teleportS > 0 ? `Teleported after ${teleportS} s` : 'Never teleported'],
];

/**
 * Runs SUMO's own programs up to the end of the view's period, and returns the diagram. Rejects
 * with `SumoError`.
 */
export const recordTimeSpace = async (
  scenario: SumoScenario,
  view: TimeSpaceView | undefined,
  options: ProgramRecordingOptions,
): Promise<TimeSpaceDiagram | undefined> => {
  if (!view) return undefined;
  const intersections = view.corridor.stops.map(({ intersection }) => intersection);
  const endS = scenario.beginS + view.span.toMs / 1000;
  const { recording } = await recordPrograms(
    { ...scenario, endS },
    { intersections, span: view.span },
    options,
  );
  return buildTimeSpace(recording, view, view.span);
};
