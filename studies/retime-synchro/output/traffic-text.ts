/** Says which traffic a study has, how much of it was analysed, and which of it the new file has. */
import { describePeakHour } from '../../../formats/synchro/counts/peak-hour.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { sumVolumes } from '../analysis/lane-groups.ts';
import type { UtdfSummary } from './summary.ts';

/** The volumes in the new Synchro file: those of the input file, or the counts of the study. */
export type FileVolumes = 'input' | 'counts';

export const describeCounts = ({ peakHour }: UtdfSummary): string =>
  peakHour ? describePeakHour(peakHour) : 'the volumes of the Synchro file';

export const describeBalance = ({ volumes }: UtdfSummary): string => {
  const { readVph, analysedVph, leftOutVph } = volumes;
  return leftOutVph === 0
    ? `All ${readVph} veh/h that were read are in the lane groups.`
    : `Of the ${readVph} veh/h that were read, ${analysedVph} are in the lane groups, and ${leftOutVph} are left out.`;
};

const listImpossibleSignals = ({ signals }: UtdfSummary) =>
  signals.filter(({ kept }) => kept?.code === 'impossible-volume');

const nameSignals = (signals: readonly { readonly id: string }[]): string =>
  `${signals.length > 1 ? 'signals' : 'signal'} ${formatList(signals.map(({ id }) => id))}`;

/**
 * Marks the name of a figure that covers the signals `ids`, if one of them has an impossible volume.
 * The mean delay leaves such a signal out, but a trip along its street cannot.
 */
export const markImpossible = (
  summary: UtdfSummary,
  name: string,
  ids: readonly string[],
): string =>
  listImpossibleSignals(summary).some(({ id }) => ids.includes(id)) ? `${name} †` : name;

/** Explains the mark of `markImpossible`. */
export const describeImpossibleMark = (summary: UtdfSummary): string | undefined => {
  const impossible = listImpossibleSignals(summary);
  return impossible.length > 0
    ? `Figures marked † include ${nameSignals(impossible)}, whose volumes are impossible.`
    : undefined;
};

/** Says how much of the traffic that was read is outside the mean delay and stops, if any is. */
export const describeOmittedTraffic = (summary: UtdfSummary): string | undefined => {
  const { readVph, leftOutVph } = summary.volumes;
  const impossible = listImpossibleSignals(summary);
  const impossibleVph = sumVolumes(
    impossible.flatMap(({ laneGroups }) => laneGroups.flatMap(({ movements }) => movements)),
  );
  const parts = [
    impossibleVph > 0 &&
      `${impossibleVph} are at ${nameSignals(impossible)}, where a volume exceeds what its lanes can carry`,
    leftOutVph > 0 && `${leftOutVph} are in no lane group`,
  ].filter(Boolean);
  return summary.delayS && parts.length > 0
    ? `The predicted delay omits ${impossibleVph + leftOutVph} of the ${readVph} veh/h that were read: ${parts.join(', and ')}.`
    : undefined;
};

export const describeFileVolumes = ({ peakHour }: UtdfSummary, volumes: FileVolumes): string => {
  if (!peakHour) return 'The new UTDF.csv has the same volumes.';
  return volumes === 'counts'
    ? 'The new UTDF.csv has these counts and their peak hour factors.'
    : 'The new UTDF.csv has the volumes of the input file, not these counts; --write-counts puts them in.';
};
