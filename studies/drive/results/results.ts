/**
 * Collects the results that SUMO writes during a run, with or without Greenwave's control. SUMO
 * supports only one output each for trips, statistics and the summary. They are redirected to a
 * temporary directory, parsed, and then copied to the paths that the scenario specifies.
 */

import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { isEnabled, optionOf } from '../../../formats/sumo/io/config.ts';
import { copyWithoutDeviceParameters } from '../../../formats/sumo/io/device-parameters.ts';
import { SumoError } from '../../../formats/sumo/io/error.ts';
import {
  type Affixes,
  convertToCsv,
  findOutput,
  isCsvOutput,
  nameOutput,
} from '../../../formats/sumo/io/output-files.ts';
import { parseSumoTime } from '../../../formats/sumo/io/time.ts';
import {
  type ApproachZone,
  findApproachZones,
} from '../../../formats/sumo/network/approach-zones.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import type { Discards, TripDetails } from '../summary/output-figures.ts';
import { accountForVehicles, type RunFigures } from '../summary/run-figures.ts';
import { checksJunctionCollisions, selectCollisionOptions } from './collision-checks.ts';
import { createDiscardsReader } from './discards.ts';
import { createEndToEndMeter } from './end-to-end.ts';
import { locateEntryWaits } from './entry-waits.ts';
import { formatEdgeDataRequest, readIntersectionDelays } from './intersection-delay.ts';
import { computeMovementDelays, formatPassageRequest, readPassages } from './movement-delay.ts';
import { readPlannedRoutes } from './planned-routes.ts';
import { createTripsReader, readStatistics, readVehicleCounts } from './trips.ts';

const OUTPUT_FILES = {
  trips: 'greenwave-trips.xml',
  people: 'greenwave-people.xml',
  statistics: 'greenwave-statistics.xml',
  summary: 'greenwave-summary.xml',
} as const;
type Output = keyof typeof OUTPUT_FILES;
const EDGES_FILE = 'greenwave-edges.xml';
const PASSAGES_FILE = 'greenwave-passages.xml';
/** Minimum output precision. With fewer decimals, short delays would be rounded to zero. */
const PRECISION_MIN = 2;
/**
 * SUMO inserts `output-prefix` between the directory and the name of every output file. A prefix
 * that starts with this path leads from any directory to the root. Windows limits the length of a
 * path to 260 characters.
 */
const PATH_TO_ROOT = '../'.repeat(process.platform === 'win32' ? 20 : 64);

export interface ResultsOptions {
  /** The end of the warm-up. The figures leave out the trips that were due before it. */
  readonly measuredFromS?: number | undefined;
  /** Measures delay and queues by intersection, approach and movement. */
  readonly byIntersection?: boolean | undefined;
  /** Makes SUMO report collisions inside junctions, unless the scenario would act on them. */
  readonly checksJunctions?: boolean | undefined;
  /**
   * Discards the output files that the scenario specifies, so that concurrent runs of one scenario
   * do not write to the same files.
   */
  readonly discardsOutputs?: boolean | undefined;
}

export class Results {
  readonly #folder: string;
  readonly #options: ResultsOptions;
  #scenario: SumoScenario;
  #zones: readonly ApproachZone[] = [];
  #hasRouteCopies = false;

  private constructor(folder: string, scenario: SumoScenario, options: ResultsOptions) {
    this.#folder = folder;
    this.#scenario = scenario;
    this.#options = options;
  }

  /**
   * Prepares the outputs in `folder`. Rejects with `SumoError` if an output file of the scenario is
   * not writable.
   */
  static async in(
    folder: string,
    scenario: SumoScenario,
    options: ResultsOptions = {},
  ): Promise<Results> {
    const results = new Results(folder, scenario, options);
    await results.#prepareInputs();
    if (options.discardsOutputs) return results;
    const prefix = optionOf(scenario.values, 'prefix') ?? '';
    await mkdir(join(folder, dirname(`${prefix}-`)), { recursive: true });
    const suffix = scenario.values.get('output-suffix') ?? '';
    // SUMO replaces `TIME` with its start time, so such output paths cannot be checked in advance.
    if (!`${prefix} ${suffix}`.includes('TIME')) {
      for (const output of ['trips', 'people', 'statistics', 'summary'] as const)
        await results.#write(output, { prefix, suffix }, []);
    }
    return results;
  }

  /** The scenario to run. SUMO must get its `additional` files, and `args`. */
  get scenario(): SumoScenario {
    return this.#scenario;
  }

  /** The command-line options that make SUMO write all required outputs. */
  get args(): string[] {
    const { values, routes } = this.#scenario;
    const precision = optionOf(values, 'precision');
    const isSampled = [...values.keys()].some((name) => name.startsWith('device.tripinfo.'));
    const options = {
      'tripinfo-output': join(this.#folder, OUTPUT_FILES.trips),
      ...(optionOf(values, 'people') && {
        'personinfo-output': join(this.#folder, OUTPUT_FILES.people),
      }),
      'statistic-output': join(this.#folder, OUTPUT_FILES.statistics),
      'summary-output': join(this.#folder, OUTPUT_FILES.summary),
      'tripinfo-output.write-unfinished': 'true',
      'tripinfo-output.write-undeparted': 'true',
      'duration-log.statistics': 'true',
      // Enables emission output for every vehicle, using SUMO's model for its class (HBEFA3).
      'device.emissions.probability': '1',
      ...(isSampled && { 'device.tripinfo.probability': '1' }),
      ...(values.has('summary-output.period') && { 'summary-output.period': '-1' }),
      // A run that ends at the first jam would omit the rest of the demand.
      ...(values.has('max-num-teleports') && { 'max-num-teleports': '-1' }),
      // Force XML output, because in SUMO 1.24 and later a scenario can select a tabular format.
      ...(values.has('output.format') && { 'output.format': 'xml' }),
      ...(Number(precision) < PRECISION_MIN && { precision: `${PRECISION_MIN}` }),
      ...this.#collisionOptions,
      ...(this.#hasRouteCopies && { 'route-files': routes.join(',') }),
      ...(this.#options.discardsOutputs && {
        'output-prefix': `${PATH_TO_ROOT}${resolve(this.#folder).replace(/^(\w:)?[\\/]/, '')}/`,
      }),
    };
    return Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  }

  /**
   * Parses the results and copies them to the scenario's outputs. Call this after SUMO has exited.
   */
  async read(): Promise<RunFigures> {
    const { values, fleet, state, roads } = this.#scenario;
    const { measuredFromS } = this.#options;
    const corridor = createEndToEndMeter(roads);
    const trips = createTripsReader({
      fleet,
      measuredFromS,
      removals: listRemovals(values),
      onArrival: corridor.add,
      listsDepartures: this.#street !== undefined,
    });
    await this.#readAndCopy('trips', trips.write, (text) => filterTripinfo(text, values));
    if (optionOf(values, 'people')) {
      trips.nextFile();
      await this.#readAndCopy('people', trips.write, (text) => filterTripinfo(text, values));
    }
    const discards = createDiscardsReader(
      parseSumoTime(values.get('max-depart-delay') ?? '-1'),
      parseSumoTime(values.get('step-length') ?? '1'),
    );
    await this.#readAndCopy('summary', discards.write, (text) =>
      filterSummary(text, this.#scenario),
    );
    const statistics = await findOutput(this.#folder, OUTPUT_FILES.statistics);
    const text = await readFile(statistics.file, 'utf8');
    await this.#write('statistics', statistics, [text]);
    const endToEnd = corridor.end();
    const movements = await this.#readMovements(trips.details, discards.end());
    return {
      ...accountForVehicles({
        trips: trips.end(),
        details: trips.details,
        counts: readVehicleCounts(text),
        discards: discards.end(),
        endedBefore: (state?.endedVehicles ?? 0) + trips.details.warmUpVehicles,
      }),
      ...readStatistics(text),
      ...(endToEnd && { endToEnd }),
      junctionCollisionsChecked: checksJunctionCollisions(
        new Map([...values, ...Object.entries(this.#collisionOptions)]),
        roads,
      ),
      intersections: await this.#readIntersections(trips.details, discards.end()),
      ...(movements && { movements }),
    };
  }

  get #collisionOptions(): Readonly<Record<string, string>> {
    return this.#options.checksJunctions ? selectCollisionOptions(this.#scenario.values) : {};
  }

  /** The street whose movements are measured. */
  get #street(): SumoScenario['street'] {
    return this.#zones.length > 0 ? this.#scenario.street : undefined;
  }

  async #prepareInputs(): Promise<void> {
    const scenario = this.#scenario;
    const replace = (files: readonly string[], kind: string) =>
      Promise.all(
        files.map((file, k) =>
          scenario.filesWithDeviceParameters?.has(file)
            ? copyWithoutDeviceParameters(file, join(this.#folder, `greenwave-${k}.${kind}.xml`))
            : file,
        ),
      );
    const routes = await replace(scenario.routes, 'rou');
    const additional = await replace(scenario.additional, 'add');
    this.#hasRouteCopies = routes.some((file, k) => file !== scenario.routes[k]);
    if (this.#options.byIntersection) this.#zones = findApproachZones(scenario.roads);
    if (this.#zones.length > 0) {
      const request = join(this.#folder, 'greenwave-request.add.xml');
      const { measuredFromS = scenario.beginS } = this.#options;
      // SUMO measures nothing in an interval that begins between two steps.
      const beginS = scenario.beginS + Math.floor(measuredFromS - scenario.beginS);
      const options = { output: EDGES_FILE, warmUpFromS: scenario.beginS, beginS };
      await writeFile(request, formatEdgeDataRequest(this.#zones, options));
      additional.push(request);
    }
    if (this.#street) {
      const request = join(this.#folder, 'greenwave-loops.add.xml');
      await writeFile(request, formatPassageRequest(this.#street, scenario.roads, PASSAGES_FILE));
      additional.push(request);
    }
    this.#scenario = { ...scenario, routes, additional };
  }

  async #readIntersections(
    details: TripDetails,
    discards: Discards,
  ): Promise<RunFigures['intersections']> {
    if (this.#zones.length === 0) return [];
    const { file } = await findOutput(this.#folder, EDGES_FILE);
    const waits = await locateEntryWaits(this.#scenario, details, discards);
    return readIntersectionDelays(this.#zones, createReadStream(file, 'utf8'), waits);
  }

  async #readMovements(
    { departures, undepartedS }: TripDetails,
    { endS }: Discards,
  ): Promise<RunFigures['movements']> {
    if (!this.#street) return undefined;
    const { roads, routes, beginS } = this.#scenario;
    const { measuredFromS = beginS } = this.#options;
    const { file } = await findOutput(this.#folder, PASSAGES_FILE);
    const passages = await readPassages(createReadStream(file, 'utf8'));
    const routeOf = await readPlannedRoutes(routes);
    const vehicles = [...departures].map(([id, { dueS, hasArrived }]) => ({
      id,
      departS: dueS ?? endS - (undepartedS.get(id) ?? 0),
      hasArrived,
      edges: routeOf(id),
    }));
    return computeMovementDelays(this.#street, roads, { vehicles, passages, measuredFromS, endS });
  }

  async #readAndCopy(
    output: Output,
    read: (text: string) => void,
    filter: (text: string) => string,
  ): Promise<void> {
    const { file, ...affixes } = await findOutput(this.#folder, OUTPUT_FILES[output]);
    const isCopied = this.#targetOf(output) !== undefined;
    const chunks = async function* () {
      for await (const text of streamWholeElements(file)) {
        read(text);
        if (isCopied) yield filter(text);
      }
    };
    await this.#write(output, affixes, chunks());
  }

  /** The path that the scenario specifies for an output, unless that output is discarded. */
  #targetOf(output: Output): string | undefined {
    const { file, values } = this.#scenario;
    const target = optionOf(values, output) ?? '-';
    const isDiscarded =
      this.#options.discardsOutputs || DISCARDED_OUTPUTS.has(target.toLowerCase());
    return isDiscarded ? undefined : resolve(dirname(file), target);
  }

  /**
   * Writes one of the output files that the scenario specifies. `text` is always read to the end,
   * even if that output is disabled.
   */
  async #write(
    output: Output,
    affixes: Affixes,
    text: AsyncIterable<string> | Iterable<string>,
  ): Promise<void> {
    const path = this.#targetOf(output);
    if (path === undefined) {
      for await (const _ of text);
      return;
    }
    const outputPath = nameOutput(path, affixes);
    const { values } = this.#scenario;
    const content = isCsvOutput(path, values) ? convertToCsv(text, values) : text;
    try {
      const compressor = path.endsWith('.gz') ? createGzip() : new PassThrough();
      await pipeline(content, compressor, createWriteStream(outputPath));
    } catch (error) {
      if (error instanceof SumoError) throw error;
      const { code } = error as NodeJS.ErrnoException;
      throw new SumoError(`cannot write the scenario's output file ${outputPath} (${code})`);
    }
  }
}

const DISCARDED_OUTPUTS = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);

/**
 * Returns the causes for which the scenario makes SUMO remove vehicles. Without these options, SUMO
 * reports the same causes for a vehicle that it teleports to its destination.
 */
const listRemovals = (values: SumoScenario['values']): string[] => [
  ...(isEnabled(values.get('time-to-teleport.remove')) ? ['teleport'] : []),
  ...(values.get('collision.action') === 'remove' ? ['collision'] : []),
];

/** Removes the steps that the scenario's `summary-output.period` omits. */
const filterSummary = (text: string, { values, beginS }: SumoScenario): string => {
  const periodMs = Math.round(parseSumoTime(values.get('summary-output.period') ?? '-1') * 1000);
  if (!(periodMs > 0)) return text;
  return text.replaceAll(/^ *<step time="([^"]*)".*\n/gm, (step, time: string) =>
    Math.round((parseSumoTime(time) - beginS) * 1000) % periodMs === 0 ? step : '',
  );
};

/**
 * Streams a SUMO output file in chunks. Each chunk ends just before a child of the root element.
 */
async function* streamWholeElements(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8')) {
    rest += chunk.replaceAll('\r', '');
    let end = rest.lastIndexOf(CHILD_TAG_PREFIX);
    while (end > 0 && rest[end + CHILD_TAG_PREFIX.length] === '/') {
      end = rest.lastIndexOf(CHILD_TAG_PREFIX, end - 1);
    }
    if (end <= 0) continue;
    yield rest.slice(0, end + 1);
    rest = rest.slice(end + 1);
  }
  yield rest;
}

/**
 * The text that precedes the opening or closing tag of a direct child of the XML root element: a
 * line break, indentation and `<`.
 */
const CHILD_TAG_PREFIX = '\n    <';

/**
 * Removes from SUMO's output the trips and emission data that the scenario's own configuration did
 * not request.
 */
const filterTripinfo = (text: string, values: SumoScenario['values']): string => {
  const unfinished = isEnabled(values.get('tripinfo-output.write-unfinished'));
  const undeparted = isEnabled(values.get('tripinfo-output.write-undeparted'));
  const hasEmissions = [...values.keys()].some((name) => name.startsWith('device.emissions.'));
  return text.replaceAll(
    /^ *<(tripinfo|personinfo|containerinfo)\b[^>]*?(?:\/>|>[\s\S]*?<\/\1>)\n/gm,
    (element) => {
      const [head = ''] = element.split('>');
      if (/ depart="-/.test(head) ? !undeparted : / arrival="-/.test(head) && !unfinished)
        return '';
      if (hasEmissions) return element;
      return element.replace(/^ *<emissions\b[^>]*\/>\n/m, '').replace(/>\n *<\/tripinfo>/, '/>');
    },
  );
};
