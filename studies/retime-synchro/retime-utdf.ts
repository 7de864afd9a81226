/**
 * Retimes the chosen signals of a Synchro file without a simulation. The new timing is written into
 * the text of the file and parsed again, and every check and figure comes from that copy.
 */

import {
  type ImportWarning,
  toImportWarning,
  validateImport,
} from '../../formats/import/import-result.ts';
import { importTables, isUsable } from '../../formats/synchro/import/import-utdf.ts';
import { rereadTables, type SynchroInput } from '../../formats/synchro/synchro-input.ts';
import { writeTimings } from '../../formats/synchro/timing-writer.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import { readControllers } from '../../formats/synchro/utdf/controller-reader.ts';
import { checkStreets } from '../../formats/synchro/utdf/street-checks.ts';
import { readStreets } from '../../formats/synchro/utdf/streets.ts';
import { SynchroError, type Tables } from '../../formats/synchro/utdf/tables.ts';
import type { RunningTiming } from '../../machines/signals/timing-search/model/actuated-greens.ts';
import {
  assessApproach,
  type GroupPerformance,
} from '../../machines/signals/timing-search/model/performance.ts';
import {
  followTimings,
  type Traffic,
  timingOf,
} from '../../machines/signals/timing-search/model/platoons.ts';
import { assessQueues, type Queues } from '../../machines/signals/timing-search/model/queues.ts';
import type { Timing } from '../../machines/signals/timing-search/model/search-input.ts';
import { joinsSearch } from '../../machines/signals/timing-search/search/proposal.ts';
import { searchTimings } from '../../machines/signals/timing-search/timing-search.ts';
import type { ReportActivity } from '../../protocol/activity.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { RETIMED_ID } from '../retime-sumo/retimed-programs.ts';
import { type Arterial, findArterials, type SynchroRoute } from './analysis/arterials.ts';
import {
  buildNetwork,
  findSignalLinks,
  type SynchroApproach,
  toController,
  toTiming,
} from './analysis/network.ts';
import { checkVolumes } from './analysis/volume-checks.ts';
import { balanceVolumes, type VolumeLedger } from './analysis/volume-ledger.ts';
import { findLostCoordination, type LostCoordination } from './lost-coordination.ts';
import { findNamedRoutes, type NamedStreet } from './named-street.ts';
import {
  findRunningTiming,
  type PreparedSignal,
  prepareSignal,
  type SearchLimits,
  toSignalInput,
} from './signal-study.ts';
import { assertSafeTiming } from './written-check.ts';

export type BeforeAndAfter<T> = Readonly<Record<'before' | 'after', T>>;

export interface SignalResult extends PreparedSignal {
  readonly timing: BeforeAndAfter<Controller>;
  /** The average cycle that the controller runs with each timing. */
  readonly running: BeforeAndAfter<RunningTiming>;
  /** Both lists have the same lane groups in the same order. They are empty without counts. */
  readonly performance: BeforeAndAfter<readonly (GroupPerformance<SynchroApproach> & Queues)[]>;
}

export interface UtdfRetiming {
  readonly input: SynchroInput;
  readonly signals: readonly SignalResult[];
  readonly isAnalysisOnly: boolean;
  readonly volumes: VolumeLedger;
  readonly traffic: BeforeAndAfter<Traffic>;
  readonly arterials: readonly Arterial[];
  readonly progression: {
    readonly goal: 'keep' | 'favour' | 'least-delay';
    readonly favoured: ReadonlySet<SynchroRoute>;
    /** The traffic under the timing that the study would propose if only delay counted. */
    readonly leastDelay: Traffic;
  };
  /** The file with the new timing, and its tables with the counts of the study. */
  readonly text: string;
  readonly tables: Tables;
  /** The chosen signals, with the new timing as their programs and as a plan. */
  readonly district: DistrictFile;
  readonly lostCoordination: readonly LostCoordination[];
  readonly warnings: readonly ImportWarning[];
  /** What the import says about `district`. It concerns only someone who runs that file. */
  readonly districtWarnings: readonly ImportWarning[];
}

export interface RetimingOptions extends SearchLimits {
  /** By default, the progression of the streets that are coordinated today is kept. */
  readonly progression?: NamedStreet | 'least-delay' | undefined;
  readonly onProgress?: ReportActivity | undefined;
}

/**
 * `name` is that of the district. Throws `SynchroError` for a damaged cell, and `OperatorError` for
 * an unknown street or an unsafe result.
 */
export const retimeUtdf = (
  input: SynchroInput,
  { name, progression, onProgress, ...limits }: RetimingOptions & { readonly name: string },
): UtdfRetiming => {
  const { warn, warnings } = collectWarnings(input);
  const chosen = input.controllers.filter(
    (one) => input.ids.includes(one.id) && isUsable(one, warn),
  );
  if (chosen.length === 0) {
    throw new SynchroError(
      `none of the chosen signals can be analysed (${warnings.at(-1)?.location}: ${warnings.at(-1)?.message})`,
    );
  }
  const streets = readStreets(input.tables, warn);
  checkStreets(
    streets,
    chosen.flatMap(({ nodes }) => nodes),
    warn,
  );
  const links = findSignalLinks(streets, input.controllers);
  const network = buildNetwork(chosen, {
    streets,
    links,
    warn,
    readTiming: (one) => findRunningTiming(one, warn),
  });
  const studies = network.map((signal, k) => {
    onProgress?.(`preparing signal ${k + 1} of ${chosen.length}`);
    return prepareSignal(signal, { ...limits, tables: input.tables, links, warn });
  });
  const importSignals = (from: Tables) =>
    importTables(
      { ...from, plans: [], plan: RETIMED_ID },
      { name, plan: RETIMED_ID, only: input.ids, onProgress },
    );
  const before = followTimings(network, new Map());
  const original = importSignals(input.tables);
  const arterials = findArterials(original.district, network);
  const isNamed = typeof progression === 'object';
  const favoured = isNamed ? findNamedRoutes(arterials, progression) : new Set<SynchroRoute>();
  const goal = isNamed ? 'favour' : (progression ?? 'keep');
  const found = searchTimings({
    signals: studies.map(toSignalInput),
    streets: arterials.map(({ routes }) =>
      routes.map((route) => ({
        isFavoured: favoured.has(route),
        stops: route.stops.map(({ signal, lanes, phases, travelS, isCoordinated }) => ({
          signal: signal.id,
          group: lanes?.group.id,
          phases,
          travelS,
          isCoordinated,
        })),
      })),
    ),
    keepsProgression: goal !== 'least-delay',
    cycles: limits.cycles,
    onProgress,
  });
  const { text, tables, retimed } = writeAndParse(
    input,
    network.flatMap((signal) => {
      const timing = found.retimed.get(signal.id);
      return timing ? toController(signal, timing) : [];
    }),
  );
  const timings = new Map<string, Timing>();
  for (const study of studies) {
    const written = retimed.get(study.signal.id);
    if (!written) continue;
    assertSafeTiming(study, written);
    timings.set(written.id, toTiming(study.signal, written));
  }
  const after = retimed.size > 0 ? followTimings(network, timings) : before;
  const signals = studies.map((study, k): SignalResult => {
    onProgress?.(`analysing signal ${k + 1} of ${studies.length}`);
    const { signal } = study;
    const { controller, missingCounts } = signal;
    const assess = (traffic: Traffic) =>
      (missingCounts ? [] : signal.approaches.flatMap((one) => assessApproach(one, traffic))).map(
        (one) => ({
          ...one,
          ...assessQueues(one, traffic),
        }),
      );
    const existing = assess(before);
    const performance = { before: existing, after: after === before ? existing : assess(after) };
    for (const warning of missingCounts ? [] : checkVolumes(signal, performance.before))
      warn({ place: controller.id, ...warning });
    const timing = { before: controller, after: retimed.get(controller.id) ?? controller };
    const running = {
      before: timingOf(signal, before).running,
      after: timingOf(signal, after).running,
    };
    const kept = study.kept ?? found.kept.get(signal.id);
    return { ...study, kept, timing, running, performance };
  });
  const imported = tables === input.tables ? original : importSignals(tables);
  const studyWarnings = [...warnings];
  imported.warnings.forEach(warn);
  return {
    input,
    signals,
    isAnalysisOnly: limits.analyseOnly === true,
    volumes: balanceVolumes(
      input,
      new Map(signals.map((one) => [one.signal, one.performance.after.map(({ group }) => group)])),
    ),
    traffic: { before, after },
    arterials,
    progression: { goal, favoured, leastDelay: followTimings(network, found.leastDelay) },
    text,
    tables,
    district: validateImport('the new timing', imported).district,
    lostCoordination: findLostCoordination(retimed, {
      links,
      streets,
      searchedIds: network.filter(joinsSearch).map(({ id }) => id),
    }),
    warnings: studyWarnings,
    districtWarnings: warnings.slice(studyWarnings.length),
  };
};

/** Collects each warning once, and none about a signal that was not chosen. */
const collectWarnings = ({ controllers, ids, warnings: initial }: SynchroInput) => {
  const otherNodes = new Set(
    controllers.flatMap(({ id, nodes }) => (ids.includes(id) ? [] : nodes)),
  );
  const seen = new Set<string>();
  const warnings: ImportWarning[] = [];
  const warn: Warn = (warning) => {
    const key = `${warning.place} ${warning.message}`;
    if (!seen.has(key) && !otherNodes.has(warning.place)) warnings.push(toImportWarning(warning));
    seen.add(key);
  };
  initial.forEach(warn);
  return { warn, warnings };
};

const writeAndParse = (input: SynchroInput, proposed: readonly Controller[]) => {
  if (proposed.length === 0)
    return { text: input.text, tables: input.tables, retimed: new Map<string, Controller>() };
  const text = writeTimings(input.text, input.tables, proposed);
  const tables = rereadTables(input, text);
  const ids = new Set(proposed.map(({ id }) => id));
  const retimed = new Map(
    readControllers(tables)
      .filter(({ id }) => ids.has(id))
      .map((one) => [one.id, one]),
  );
  return { text, tables, retimed };
};
