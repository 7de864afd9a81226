/** States the result of a retiming in sentences, with everything that speaks against it. */
import { pluralise } from '../../../runtime/pluralise.ts';
import { labelSignal, type SignalSummary, type UtdfSummary } from './summary.ts';

export const describeOutcome = ({ signals, skipped, delayS }: UtdfSummary): string => {
  const retimed = signals.filter(({ kept }) => !kept).length;
  if (!delayS)
    return 'No chosen signal has usable counts, so the existing timing is kept. Add counts with --counts.';
  const [before, after, percent] = [delayS.before, delayS.after, -delayS.changePercent].map(
    (value) => value.toFixed(1),
  );
  return retimed === 0
    ? `The existing timing is kept. Its predicted control delay is ${before} s per vehicle and signal.`
    : `Retimed ${retimed} of ${pluralise(signals.length + skipped.length, 'signal')}. The predicted control delay falls by ${percent} %, from ${before} to ${after} s per vehicle and signal.`;
};

export const describeCounts = ({ peakHour }: UtdfSummary): string =>
  peakHour
    ? `peak hour ${peakHour.from} to ${peakHour.until} on ${peakHour.dates.join(', ')}, counted at ${pluralise(peakHour.nodes.length, 'node')}`
    : 'the volumes of the Synchro file';

/** Lists the reservations by topic. Topics without any are omitted. */
export const listReservations = ({ signals, lostCoordination, warnings }: UtdfSummary) => {
  const collect = (list: (signal: SignalSummary) => string[]) =>
    signals.flatMap((signal) => list(signal).map((text) => `${labelSignal(signal)}: ${text}`));
  const labelPlace = (place: string) => {
    const signal = signals.find(({ id, nodes }) => id === place || nodes.includes(place));
    if (!signal) return place;
    return signal.id === place ? labelSignal(signal) : `${labelSignal(signal)}, node ${place}`;
  };
  return [
    { topic: 'Worse than before', items: collect(listLosses) },
    { topic: 'Over capacity', items: collect(listOverloads) },
    {
      topic: 'Neighbours that lose coordination',
      items: lostCoordination.map(
        (one) => `${labelSignal(one)}, with signal ${one.with}: ${one.cause}`,
      ),
    },
    { topic: 'Signals that keep their timing', items: listKept(signals) },
    { topic: 'Check before use', items: collect(describeFlags) },
    {
      topic: 'Warnings about the input',
      items: warnings.map(({ location, message }) => `${labelPlace(location)}: ${message}`),
    },
  ].filter(({ items }) => items.length > 0);
};

/** Phases with the same flag share a sentence. */
export const describeFlags = ({ flags }: SignalSummary): string[] =>
  [...new Set(flags.map(({ message }) => message))].map((message) => {
    const phases = flags.filter((flag) => flag.message === message).map(({ phase }) => phase);
    return `phase${phases.length > 1 ? 's' : ''} ${phases.join(', ')}: ${message}`;
  });

const listKept = (signals: readonly SignalSummary[]): string[] =>
  [...new Set(signals.flatMap(({ kept }) => kept?.message ?? []))].map((message) => {
    const same = signals.filter(({ kept }) => kept?.message === message);
    return `${same.length > 1 ? `Signals ${same.map(({ id }) => id).join(', ')}` : same.map(labelSignal)}: ${message}`;
  });

const listLosses = ({ approaches, laneGroups }: SignalSummary): string[] => [
  ...[...approaches, ...laneGroups]
    .filter(
      ({ before, after }) =>
        after.levelOfService >= 'E' && after.levelOfService > before.levelOfService,
    )
    .map(
      ({ name, before, after }) =>
        `${name} falls from level of service ${before.levelOfService} to ${after.levelOfService} (${before.delayS.toFixed(0)} to ${after.delayS.toFixed(0)} s)`,
    ),
  ...laneGroups
    .filter(
      ({ storageM, before, after }) =>
        storageM && before.queueM <= storageM && after.queueM > storageM,
    )
    .map(({ name }) => `the median queue of ${name} no longer fits into its bay`),
];

const listOverloads = ({ laneGroups, kept }: SignalSummary): string[] =>
  laneGroups
    .filter(({ after }) => after.volumeToCapacity > 1)
    .map(
      ({ name, before, after }) =>
        `${name} has a v/c of ${after.volumeToCapacity.toFixed(2)}${kept ? '' : ` (before: ${before.volumeToCapacity.toFixed(2)})`}`,
    );
