/** Serves the status of one controller, and counts of its events, as Prometheus metrics. */
import { Counter, Gauge, Registry } from '@prometheus-io/client';
import * as codes from '../../../formats/event-log/event-codes.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import type { Alarm } from '../../../protocol/alarms.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import {
  checkRequest,
  sendRejection,
  sendText,
  startLocalServer,
} from '../../../runtime/http/local-http.ts';
import type { Failure } from '../controller/session.ts';
import type { Status } from '../controller/status.ts';

const PREFIX = 'greenwave_ntcip_';
const CONNECTIONS_MAX = 32;
const TERMINATIONS = new Map([
  [codes.GAP_OUT, 'gapOut'],
  [codes.MAX_OUT, 'maxOut'],
  [codes.FORCE_OFF, 'forceOff'],
]);

/** The values that are read at each scrape. */
export interface CurrentState {
  /** Undefined while the controller is lost. */
  readonly status: Status | undefined;
  readonly rate: number | undefined;
  readonly mode: string;
  readonly alarms: readonly Alarm[];
}

export interface MetricsOptions {
  readonly host: string;
  readonly port: number;
  readonly labels: { readonly district: string; readonly intersection: string };
  readonly read: () => CurrentState;
}

export interface ControllerMetrics {
  readonly url: string;
  readonly onEvents: (events: readonly CabinetEvent[]) => void;
  readonly onPoll: (durationMs: number, failure: Failure | undefined) => void;
  readonly close: () => void;
}

type Sample = readonly [labels: Record<string, string | number>, value: number];

const listIntervals = (label: string, intervals: Record<string, readonly number[] | undefined>) =>
  Object.entries(intervals).flatMap(([interval, numbers = []]) =>
    numbers.map((number): Sample => [{ [label]: number, interval }, 1]),
  );

const GAUGES: Record<string, [help: string, labels: string[], (state: CurrentState) => Sample[]]> =
  {
    up: ['1 if the controller responds.', [], ({ status }) => [[{}, Number(status !== undefined)]]],
    poll_rate_hertz: [
      'Answered polls a second.',
      [],
      ({ status, rate = 0 }) => [[{}, status ? rate : 0]],
    ],
    mode_info: ['1 for the control mode.', ['mode'], ({ mode }) => [[{ mode }, 1]]],
    alarm: [
      '1 for each active alarm.',
      ['alarm', 'about'],
      ({ alarms }) => alarms.map(({ alarm, about = '' }) => [{ alarm, about }, 1]),
    ],
    phase: [
      '1 for each interval that a phase is timing.',
      ['phase', 'interval'],
      ({ status }) =>
        listIntervals('phase', {
          green: status?.greens,
          yellow: status?.yellows,
          walk: status?.walks,
          pedestrianClearance: status?.pedClears,
        }),
    ],
    overlap: [
      '1 for each overlap that is green or yellow.',
      ['overlap', 'interval'],
      ({ status }) =>
        listIntervals('overlap', { green: status?.overlapGreens, yellow: status?.overlapYellows }),
    ],
    flash_status: [
      'The value of unitFlashStatus; 2 means no flash.',
      [],
      ({ status }) => (status?.flashStatus === undefined ? [] : [[{}, status.flashStatus]]),
    ],
  };

const COUNTERS = {
  polls_total: ['Number of polls, by result.', ['result']],
  poll_seconds_total: ['Total duration of the answered polls.', []],
  greens_total: ['Number of greens.', ['phase']],
  green_ends_total: ['Number of greens that ended, by reason.', ['phase', 'reason']],
  walks_total: ['Number of walk intervals.', ['phase']],
  actuations_total: ['Number of vehicle detector actuations.', ['detector']],
  preemptions_total: ['Number of preemption calls.', ['preempt']],
} satisfies Record<string, [help: string, labels: string[]]>;

/** The metrics of a controller by name, for the manual and the checks of the alert rules. */
export const controllerMetricTable: Readonly<
  Record<string, { readonly help: string; readonly labels: readonly string[] }>
> = Object.fromEntries(
  Object.entries({ ...GAUGES, ...COUNTERS }).map(([name, [help, labels]]) => [
    `${PREFIX}${name}`,
    { help, labels },
  ]),
);

const createRegistry = ({ labels, read }: MetricsOptions) => {
  const registry = new Registry();
  registry.setDefaultLabels(labels);
  const describe = (name: string, help: string, labelNames: string[]) => ({
    name: `${PREFIX}${name}`,
    help,
    labelNames,
    registers: [registry],
  });
  for (const [name, [help, labelNames, listSamples]] of Object.entries(GAUGES)) {
    const gauge: Gauge<string> = new Gauge({
      ...describe(name, help, labelNames),
      collect: () => {
        gauge.reset();
        const samples = listSamples(read());
        if (samples.length === 0 && labelNames.length === 0) gauge.remove({});
        for (const [sampleLabels, value] of samples) gauge.set(sampleLabels, value);
      },
    });
  }
  const count = (name: keyof typeof COUNTERS) => {
    const [help, labelNames] = COUNTERS[name];
    return new Counter(describe(name, help, labelNames));
  };
  return {
    registry,
    polls: count('polls_total'),
    pollSeconds: count('poll_seconds_total'),
    greens: count('greens_total'),
    greenEnds: count('green_ends_total'),
    walks: count('walks_total'),
    actuations: count('actuations_total'),
    preemptions: count('preemptions_total'),
  };
};

/** Resolves when the server is listening. Throws an `OperatorError` if the port is in use. */
export const serveControllerMetrics = async (
  options: MetricsOptions,
): Promise<ControllerMetrics> => {
  const { host, port } = options;
  const { registry, ...counters } = createRegistry(options);
  const http = await startLocalServer({ host, port, connectionsMax: CONNECTIONS_MAX });
  if (!http) {
    throw new OperatorError(`port ${port} is in use; choose another port with --metrics-port`);
  }
  const hosts = [`${host}:${http.port}`, `localhost:${http.port}`];
  http.server.on('request', (request, response) => {
    const rejection = checkRequest(request, hosts);
    if (rejection) return sendRejection(response, ...rejection);
    if (request.url?.split('?', 1)[0] !== '/metrics') {
      return sendRejection(response, 404, 'not found: see /metrics');
    }
    void registry.metrics().then((text) => sendText(response, 200, text, registry.contentType));
  });
  return {
    url: `http://${hosts[0]}/metrics`,
    onEvents: (events) => {
      for (const { code, parameter } of events) {
        const reason = TERMINATIONS.get(code);
        if (reason) counters.greenEnds.inc({ phase: parameter, reason });
        else if (code === codes.GREEN) counters.greens.inc({ phase: parameter });
        else if (code === codes.WALK) counters.walks.inc({ phase: parameter });
        else if (code === codes.DETECTOR_ON) counters.actuations.inc({ detector: parameter });
        else if (code === codes.PREEMPT_CALL) counters.preemptions.inc({ preempt: parameter });
      }
    },
    onPoll: (durationMs, failure) => {
      counters.polls.inc({ result: failure?.error ?? 'ok' });
      if (!failure) counters.pollSeconds.inc(durationMs / 1000);
    },
    close: http.close,
  };
};
