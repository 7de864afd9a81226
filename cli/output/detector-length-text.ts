/** Summarises the detector lengths of an import in a few lines, however many signals it has. */
import type { ImportResult } from '../../formats/import/import-result.ts';
import { formatLength } from '../../protocol/district/length.ts';
import { formatLines, formatList } from '../../protocol/list-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';

const LENGTHS_SHOWN_MAX = 6;
const LANES_SHOWN_MAX = 4;

/** Names the lanes of each length but the most common. Returns '' if the file states no length. */
export const formatDetectorLengths = ({ district, detectorLengths = [] }: ImportResult): string => {
  if (detectorLengths.length === 0) return '';
  const lengthsM = new Map(detectorLengths.map(({ lane, lengthM }) => [lane, lengthM]));
  const describe = (lane: string) => {
    const lengthM = lengthsM.get(lane);
    return lengthM === undefined ? 'none, or unknown' : formatLength(lengthM);
  };
  const ids = district.intersections.flatMap(({ lanes = [] }) => lanes.map(({ id }) => id));
  const rows = [...Map.groupBy(ids, describe)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([length, lanes], k) => {
      const names = k === 0 ? '' : `: ${formatList(lanes, LANES_SHOWN_MAX)}`;
      return `${length} on ${pluralise(lanes.length, 'lane')}${names}`;
    });
  return `stop-line detectors, for "lengthM" in the wiring (--json lists each lane):${formatLines(rows, LENGTHS_SHOWN_MAX)}\n`;
};
