/**
 * Groups everything that speaks against a retiming by kind, for the report and the terminal. A kind
 * explains itself once, and has at most one item for each signal.
 */
import { OTHER_SIGNALS } from '../../../formats/synchro/utdf/defects.ts';
import { TURN_ON_RED_REMARK } from '../../../formats/synchro/utdf/turns-on-red.ts';
import { UNREAD_COLUMNS } from '../../../formats/synchro/utdf/unread-columns.ts';
import { IMPLAUSIBLE_VOLUME, NO_VOLUME } from '../analysis/volume-checks.ts';
import type { LeftOutReason } from '../analysis/volume-ledger.ts';
import { listOverallLosses } from './losses.ts';
import type { PhaseSummary } from './phase-summary.ts';
import { labelSignal, lengthUnitOf, type SignalSummary, type UtdfSummary } from './summary.ts';

export interface WarningGroup {
  readonly topic: string;
  /** What the items mean, or what to do about them. */
  readonly note?: string;
  readonly items: readonly string[];
  /** The ids of the signals that the items concern. */
  readonly signals: readonly string[];
}

interface Kind extends Pick<WarningGroup, 'topic' | 'note'> {
  /** The items that concern no single signal. */
  readonly general?: readonly string[];
  readonly list?: (signal: SignalSummary) => readonly string[];
}

/** Returns the kinds that have items, with those that affect safety first. */
export const groupWarnings = (summary: UtdfSummary): WarningGroup[] =>
  [...SETTING_KINDS, ...listTrafficKinds(summary), ...listInputKinds(summary)]
    .map(({ general = [], list = () => [], ...heading }) => {
      const concerned = summary.signals.filter((signal) => list(signal).length > 0);
      const own = concerned.map((signal) => `${labelSignal(signal)}: ${list(signal).join('; ')}`);
      return { ...heading, items: [...general, ...own], signals: concerned.map(({ id }) => id) };
    })
    .filter(({ items }) => items.length > 0);

/** Joins the phases that have the same text, as in `phases 4, 8: 30 s`. */
export const joinPhases = (entries: readonly { phase: number; message: string }[]): string[] =>
  [...new Set(entries.map(({ message }) => message))].map((message) => {
    const phases = entries.filter((one) => one.message === message).map(({ phase }) => phase);
    return `phase${phases.length > 1 ? 's' : ''} ${phases.join(', ')}${message && `: ${message}`}`;
  });

const listPhases =
  (describe: (phase: PhaseSummary, signal: SignalSummary) => string | false) =>
  (signal: SignalSummary) =>
    joinPhases(
      signal.phases.flatMap((phase) => {
        const message = describe(phase, signal);
        return message === false ? [] : { phase: phase.number, message };
      }),
    );

type FlagCode = SignalSummary['flags'][number]['code'];

const listFlagged = (code: FlagCode, describe: (phase: PhaseSummary) => string = () => '') =>
  listPhases(
    (phase, { flags }) =>
      flags.some((flag) => flag.code === code && flag.phase === phase.number) && describe(phase),
  );

const listShortfalls = (kind: PhaseSummary['shortfall']) =>
  listPhases(
    ({ shortfall, splitS, minimumSplitS }) =>
      shortfall === kind && `${splitS.after} s instead of ${minimumSplitS} s`,
  );

const SETTING_KINDS: readonly Kind[] = [
  {
    topic: 'Limits that are not met',
    list: ({ unmetLimits }) => unmetLimits.map(({ message }) => message),
  },
  {
    topic: 'Yellow traps',
    note: 'A driver who waits to turn left sees yellow while the oncoming traffic keeps its green. The existing timing has them too.',
    list: ({ flags }) =>
      flags.flatMap(({ code, message }) => (code === 'yellow-trap' ? message : [])),
  },
  {
    topic: 'Yellows shorter than 3 s',
    note: 'They are unchanged from the existing timing.',
    list: listFlagged('short-yellow', ({ yellowS }) => `${yellowS} s`),
  },
  { topic: 'Phases without an all-red', list: listFlagged('no-all-red') },
  {
    topic: 'Splits below their minimum',
    note: 'They are below it in the existing timing too, and were not shortened.',
    list: listShortfalls('minimum'),
  },
  {
    topic: 'Splits shorter than their push-button crossing',
    note: 'As today, a pedestrian call holds the phase beyond its split. These splits were not shortened; --fit-crossings lengthens them.',
    list: listShortfalls('crossing-on-call'),
  },
  {
    topic: 'Existing splits below their minimum',
    note: 'The new timing corrects them.',
    list: listPhases(
      ({ shortfall, splitS, minimumSplitS }) =>
        !shortfall &&
        splitS.before < minimumSplitS &&
        `${splitS.before} s instead of ${minimumSplitS} s`,
    ),
  },
  {
    topic: 'New phase order',
    note: 'Enter the sequence from the timing sheet.',
    list: listFlagged('new-order'),
  },
];

const listTrafficKinds = (summary: UtdfSummary): Kind[] => {
  const unit = lengthUnitOf(summary);
  const format = (lengthM = 0) => `${unit.convert(lengthM)} ${unit.name}`;
  const listQueues =
    (key: 'overflowsBay' | 'overflowsLink') =>
    ({ laneGroups }: SignalSummary) =>
      laneGroups
        .filter(({ after }) => after[key])
        .map(({ name, storageM, linkRoomM, before, after }) => {
          const room =
            key === 'overflowsBay'
              ? `in a bay of ${format(storageM)}`
              : `with room for ${format(linkRoomM)}`;
          const [old, current] = [format(before.queue95M), format(after.queue95M)];
          return `${name} queues ${current} ${room} (${before[key] ? 'existing' : 'new'} overflow${old === current ? '' : `, was ${old}`})`;
        });
  return [
    { topic: 'Worse than before', general: listOverallLosses(summary), list: listLosses },
    { topic: 'Over capacity', list: listOverloads },
    { topic: 'Queues that overflow their bay (95th percentile)', list: listQueues('overflowsBay') },
    {
      topic: 'Queues that reach the previous signal (95th percentile)',
      list: listQueues('overflowsLink'),
    },
    {
      topic: 'Short links',
      note: 'They cannot store the traffic of one cycle.',
      list: ({ id }) =>
        summary.shortLinks
          .filter(({ to }) => to === id)
          .map(({ name, lengthM }) => `${name} is ${format(lengthM)} long`),
    },
    {
      topic: 'Neighbours that lose coordination',
      list: ({ id }) =>
        [
          ...Map.groupBy(
            summary.lostCoordination.filter((one) => one.with === id),
            ({ cause }) => cause,
          ),
        ].map(
          ([cause, neighbours]) => `towards ${neighbours.map(labelSignal).join(' and ')}, ${cause}`,
        ),
    },
    { topic: 'Signals that keep their timing', general: listKept(summary.signals) },
  ];
};

const listKept = (signals: readonly SignalSummary[]): string[] =>
  [
    ...new Set(
      signals.flatMap(({ kept }) => (kept && kept.code !== 'analyse-only' ? kept.message : [])),
    ),
  ].map((message) => {
    const same = signals.filter(({ kept }) => kept?.message === message);
    return `${same.length > 1 ? `Signals ${same.map(({ id }) => id).join(', ')}` : same.map(labelSignal)}: ${message}`;
  });

/** An approach is named only if none of its lane groups is. */
const listLosses = ({ approaches, laneGroups }: SignalSummary): string[] => {
  const hasFallen = ({ before, after }: SignalSummary['approaches'][number]) =>
    after.levelOfService >= 'E' && after.levelOfService > before.levelOfService;
  const groups = laneGroups.filter(hasFallen);
  return [
    ...approaches.filter((one) => hasFallen(one) && !groups.some((g) => g.approach === one.name)),
    ...groups,
  ].map(
    ({ name, before, after }) =>
      `${name} falls from level of service ${before.levelOfService} to ${after.levelOfService} (${before.delayS.toFixed(0)} to ${after.delayS.toFixed(0)} s)`,
  );
};

const listOverloads = ({ laneGroups, kept }: SignalSummary): string[] =>
  laneGroups
    .filter(({ after }) => after.volumeToCapacity > 1)
    .map(
      ({ name, before, after }) =>
        `${name} has a v/c of ${after.volumeToCapacity.toFixed(2)}${kept ? '' : ` (was ${before.volumeToCapacity.toFixed(2)})`}`,
    );

const LEFT_OUT_REASONS: Readonly<Record<LeftOutReason, string>> = {
  free: 'in a free lane, which bypasses the signal',
  'no-phase': 'in a lane without a phase',
  'no-lane': 'on an approach without a lane',
  'no-movement': 'counted for a movement that the Synchro file lacks',
  'no-counts': 'because other counts of the signal are missing',
  skipped: 'because the signal cannot be analysed',
};

/** Names the movements of a signal that are in no lane group, with their volumes. */
const listLeftOut = ({ volumes }: UtdfSummary, id: string): string[] => {
  const own = volumes.leftOut.filter(({ signal }) => signal === id);
  return [...Map.groupBy(own, ({ reason }) => LEFT_OUT_REASONS[reason])].map(([reason, some]) => {
    const names = some.map(
      ({ node, movement, volumeVph }) =>
        `${movement}${node === id ? '' : ` of node ${node}`} ${volumeVph}`,
    );
    return `${names.join(', ')} veh/h ${reason}`;
  });
};

const listInputKinds = (summary: UtdfSummary): Kind[] => {
  const { signals, skipped, warnings } = summary;
  const remaining = new Set(warnings);
  /** A warning belongs to the first kind that takes it. */
  const take = (matches: (warning: (typeof warnings)[number]) => boolean) =>
    [...remaining].filter((warning) => matches(warning) && remaining.delete(warning));
  const takeAt = (place: string) => ({
    general: take(({ location }) => location === place).map(({ message }) => message),
  });
  const belongsTo = ({ id, nodes }: SignalSummary, place: string) =>
    id === place || nodes.includes(place);
  /** Takes the warnings with a code, or all, and omits `phrase`, which the topic replaces. */
  const takeWith = (phrase: string, wanted?: string) => {
    const own = take(({ code }) => wanted === undefined || code === wanted).map(
      ({ location, message }) => ({
        location,
        message: message.replace(phrase, ''),
      }),
    );
    return {
      general: own
        .filter(({ location }) => !signals.some((signal) => belongsTo(signal, location)))
        .map(
          ({ location, message }) =>
            `${skipped.includes(location) ? labelSignal({ id: location, name: '' }) : location}: ${message}`,
        ),
      list: (signal: SignalSummary) =>
        own
          .filter(({ location }) => belongsTo(signal, location))
          .map(({ location, message }) =>
            location === signal.id ? message : `at node ${location}, ${message}`,
          ),
    };
  };
  const otherSignals = takeAt(OTHER_SIGNALS);
  return [
    { topic: 'Columns that were not read', ...takeAt(UNREAD_COLUMNS) },
    {
      topic: 'Traffic that is left out',
      note: 'These vehicles are in no lane group, and so in no figure.',
      general: skipped.flatMap((id) =>
        listLeftOut(summary, id).map((text) => `${labelSignal({ id, name: '' })}: ${text}`),
      ),
      list: ({ id }) => listLeftOut(summary, id),
    },
    {
      topic: 'Implausible volumes',
      note: 'Check these counts.',
      ...takeWith(IMPLAUSIBLE_VOLUME, 'implausible-volume'),
    },
    {
      topic: 'Lanes without a volume',
      note: 'Their counts may be missing, so their splits were not shortened.',
      ...takeWith(NO_VOLUME, 'no-volume'),
    },
    {
      topic: 'Right turns that cross other traffic',
      note: 'They are modelled without turns on red, although the file has Allow RTOR.',
      ...takeWith(TURN_ON_RED_REMARK, 'no-turn-on-red'),
    },
    { topic: 'Other warnings about the input', ...takeWith('') },
    { topic: 'Defects at signals outside this study', ...otherSignals },
  ];
};
