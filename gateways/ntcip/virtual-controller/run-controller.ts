/** Runs a virtual controller in real time, with traffic, an SNMP agent and an event log file. */
import { closeSync, existsSync, mkdtempDisposableSync, openSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLocalTimeConverter } from '../../../formats/event-log/recording/local-time.ts';
import { CSV_HEADER, formatEventsCsv } from '../../../formats/event-log/writing/csv-text.ts';
import { writeJunction, writeTraffic } from '../../../formats/sumo/junction-scenario.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { formatWriteError } from '../../../runtime/files/system-errors.ts';
import { type AgentOptions, startAgent } from './agent.ts';
import type { ControllerEvent, VirtualController } from './controller.ts';
import { createRandomTraffic } from './random-traffic.ts';
import { runInRealTime } from './real-time.ts';
import { startSumoTraffic } from './sumo-traffic.ts';
import type { UtdfIntersection } from './utdf-database.ts';

/** SUMO's vehicles are written in advance. The junction is empty after this time. */
const SUMO_TRAFFIC_S = 4 * 3600;

export interface RunOptions {
  readonly agent: AgentOptions;
  readonly intersection: UtdfIntersection | undefined;
  readonly traffic: 'random' | 'none' | 'sumo' | 'sumo-gui';
  readonly seed: number;
  /** The path of a CSV file for the event log. */
  readonly eventLog: string | undefined;
  readonly onListening: (port: number) => void;
  /** Receives each event, with its Unix time. */
  readonly onEvent: (event: ControllerEvent, t: number) => void;
  readonly stopped: Promise<void>;
}

interface Traffic {
  step(): void | Promise<void>;
  close?(): Promise<unknown>;
}

export const runController = async (
  controller: VirtualController,
  options: RunOptions,
): Promise<void> => {
  await using stack = new AsyncDisposableStack();
  const agent = await startAgent(controller, options.agent).catch((error: Error) => {
    const { host, port } = options.agent;
    throw new OperatorError(
      `cannot listen on UDP ${host}:${port} (${error.message}); choose another --port or --interface`,
    );
  });
  stack.defer(agent.close);
  const folder = stack.use(mkdtempDisposableSync(join(tmpdir(), 'greenwave-controller-')));
  const traffic = await startTraffic(controller, options, folder.path);
  stack.defer(async () => {
    await traffic.close?.();
  });
  const log = options.eventLog === undefined ? undefined : openLog(options.eventLog);
  if (log !== undefined) stack.defer(() => closeSync(log));
  const [startMs, toLocal] = [Date.now(), createLocalTimeConverter()];
  const device = options.intersection?.id ?? '1';
  controller.onEvent((event) => {
    const t = startMs + event.timeMs;
    if (log !== undefined) writeSync(log, formatEventsCsv([{ ...event, device, at: toLocal(t) }]));
    options.onEvent(event, t);
  });
  options.onListening(agent.port);
  await new Promise<void>((resolve, reject) => {
    stack.defer(runInRealTime(traffic.step, reject));
    void options.stopped.then(resolve);
  });
};

/** A live log differs in every run, so it never replaces a file. */
const openLog = (path: string): number => {
  if (existsSync(path))
    throw new OperatorError(
      `${path} exists, and its content would be lost; choose a new file for --event-log`,
    );
  try {
    const file = openSync(path, 'wx');
    writeSync(file, CSV_HEADER);
    return file;
  } catch (error) {
    throw new OperatorError(formatWriteError(path, error));
  }
};

const startTraffic = async (
  controller: VirtualController,
  { traffic, intersection, seed }: RunOptions,
  folder: string,
): Promise<Traffic> => {
  if (traffic === 'none') return { step: () => controller.step() };
  if (traffic === 'random') {
    const vehiclesPerHour = intersection?.detectors.map(
      ({ movement }) => movement.volumePerHour / Math.max(1, movement.lanes),
    );
    return createRandomTraffic(controller, { seed, vehiclesPerHour });
  }
  if (!intersection)
    throw new OperatorError(`--traffic ${traffic} needs --utdf and --intersection`);
  const { id, nodes, movements } = intersection;
  const upNodes = movements.map(({ upNode }) => upNode);
  const isSimple = movements.every(
    ({ column, destNode }) => /^[NSEW]B[LTR]$/.test(column) && upNodes.includes(destNode),
  );
  if (nodes.length > 1 || !isSimple) {
    throw new OperatorError(
      `SUMO cannot be used for node ${id}, which has several junctions, a diagonal or one-way leg, or U-turns; use --traffic random`,
    );
  }
  const junction = writeJunction(intersection, folder);
  return startSumoTraffic(controller, {
    intersection,
    junction,
    traffic: writeTraffic(junction, { seed, durationS: SUMO_TRAFFIC_S, folder }),
    seed,
    program: traffic,
    args: traffic === 'sumo-gui' ? ['--start', '--quit-on-end'] : [],
  });
};
