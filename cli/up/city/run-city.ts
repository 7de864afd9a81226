/**
 * `greenwave up --city`: runs a city on this machine with the commands that a real city uses. Each
 * district is a `greenwave up`, a gateway and a leaf server; the control centre has the hub. If one
 * of these processes fails, the others keep running, as they would in a real city.
 */

import type { ChildProcess } from 'node:child_process';
import { computeMaxShutdownMs } from '../../../cabinet/rules/timing-rules.ts';
import type { CentreLine } from '../../../gateways/city/centre/run-centre.ts';
import { readCity } from '../../../runtime/district/files/city-file.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { printError } from '../../../runtime/io/live-output.ts';
import { formatLocalCommand } from '../../../runtime/io/local-command.ts';
import { onStopSignal } from '../../../runtime/io/process-io.ts';
import { NO_TIMING_WARNINGS, type TimingWarningOptions } from '../../options/timing-warnings.ts';
import { formatCentreLine } from '../../output/centre-text.ts';
import { formatLogTime } from '../../output/journal-text.ts';
import { readDistrictWithWarnings } from '../../output/timing-warning-text.ts';
import { WAIT_ENDED, WAIT_PREFIX } from '../first-green.ts';
import type { UpOptions } from '../supervisor.ts';
import { chooseDistricts, survivesLeaderFailure } from './city-districts.ts';
import { type CityDistrict, type CityFiles, LOOPBACK, writeCityFiles } from './city-files.ts';
import { CityProcesses, requireNatsServer } from './city-processes.ts';
import { type CityView, createCityView } from './city-view.ts';

/** Time that a process has to stop. A district also gets the time to end its greens safely. */
const STOP_TIMEOUT_MS = 25_000;
/** A server reserves the storage limit of its streams, so the default could exceed a small /tmp. */
const KEEP = ['--keep', '20'];
/** The districts of the example lie on one street, so they share a green wave. */
const EXAMPLE_CORRIDOR = 'main-street';

interface CityOptions extends Pick<UpOptions, 'for' | 'json' | 'pagePort'>, TimingWarningOptions {
  readonly traffic: boolean;
  readonly seed: number;
}

/** Runs the city until it is stopped. Resolves with 1 if a district failed, otherwise with 0. */
export const runCity = async (file: string, options: CityOptions): Promise<number> => {
  const city = readDistrict(file);
  requireNatsServer();
  for (const warning of readDistrictWithWarnings(file, options).warnings) printError(warning);
  const view = createCityView(options);
  const districts = new Set<ChildProcess>();
  let centre: ChildProcess | undefined;
  let failure: string | undefined;
  let exitCode = 0;
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  onStopSignal(stop);
  const processes = new CityProcesses((child, message) => {
    if (districts.has(child)) exitCode = 1;
    if (child !== centre) return view.warn(message);
    failure = message;
    stop();
  });
  try {
    const corridor = file === shippedDistrict ? EXAMPLE_CORRIDOR : undefined;
    const parts = chooseDistricts(readCity(file));
    for (const { name } of parts.filter((part) => !survivesLeaderFailure(part)))
      view.warn(`${name} has fewer than three nodes, so it cannot replace a failed leader`);
    const files = await writeCityFiles(parts, { folder: processes.folder, corridor });
    const hub = processes.startServer('the hub', files.hub.config);
    view.inform(`hub: ${files.hub.url} (process ${hub.pid}); files: ${processes.folder}`);
    centre = processes.startCommand(
      'the control centre',
      centreArguments(files, options),
      (text) => (options.json ? view.print(text) : showCentreOutput(view, text)),
    );
    for (const district of files.districts) {
      const { name, leaf } = district;
      const server = processes.startServer(`the leaf server of ${name}`, leaf.config);
      processes.startCommand(`the gateway of ${name}`, gatewayArguments(district, corridor));
      const onLine = (text: string) => {
        const [, url] = /^Web UI: (\S+)/.exec(text) ?? [];
        if (url) view.pin(`district ${name}: ${url} (leaf server: process ${server.pid})`);
        else if (text.startsWith(WAIT_PREFIX)) view.showWait(name, text);
        else if (text === WAIT_ENDED) view.showWait(name, undefined);
      };
      districts.add(processes.startCommand(name, districtArguments(district, options), onLine));
    }
    view.suggest(`Try: ${formatStatusCommand(files)}`);
    const limit = options.for === undefined ? undefined : setTimeout(stop, options.for * 1000);
    await stopped;
    clearTimeout(limit);
    view.inform('stopping; waiting for the last lamps to turn red …');
    // Stop the control centre first, or it would report the shutdown as a series of failures.
    await processes.stop([centre], STOP_TIMEOUT_MS);
  } finally {
    const greensMs = Math.max(...city.intersections.map(computeMaxShutdownMs));
    await processes.close(greensMs + STOP_TIMEOUT_MS);
    view.close();
  }
  if (failure !== undefined) throw new OperatorError(failure);
  return exitCode;
};

const showCentreOutput = (view: CityView, text: string): void => {
  let line: CentreLine & { readonly t: number };
  try {
    line = JSON.parse(text);
  } catch {
    view.print(text); // A notice about dropped output, or a truncated line.
    return;
  }
  const formatted = formatCentreLine(line);
  if (line.kind === 'page') view.pin(`control centre ${formatted}`, { isFirst: true });
  else view.print(`${formatLogTime(line.t)} ${formatted}`);
};

const formatStatusCommand = ({ districts: [first], hub, operatorCreds }: CityFiles): string =>
  formatLocalCommand(
    { name: 'status' },
    { file: first?.file, options: { '--nats': hub.url, '--nats-creds': operatorCreds } },
  );

const centreArguments = ({ hub, centreCreds, districts }: CityFiles, { pagePort }: CityOptions) => [
  'centre',
  '--json',
  ...['--nats', hub.url, '--nats-creds', centreCreds],
  ...KEEP,
  ...districts.map(({ name }) => `--districts=${name}`),
  ...(pagePort === undefined ? [] : ['--page-port', `${pagePort}`]),
];

const gatewayArguments = (
  { file, leaf, gatewayCreds }: CityDistrict,
  corridor: string | undefined,
) => [
  'city',
  file,
  ...['--nats', leaf.url, '--nats-creds', gatewayCreds, '--interface', LOOPBACK],
  ...KEEP,
  '--unsigned-orders',
  // All gateways read the same clock, so there is no error between them.
  ...(corridor === undefined ? [] : ['--corridor', corridor, '--clock-bound', '0']),
];

const districtArguments = ({ file, data }: CityDistrict, options: CityOptions) => [
  'up',
  file,
  ...['--data', data, '--interface', LOOPBACK, '--page-port', '0', '--seed', `${options.seed}`],
  ...(options.traffic ? [] : ['--no-traffic']),
  ...NO_TIMING_WARNINGS,
];
