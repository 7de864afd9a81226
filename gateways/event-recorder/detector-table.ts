/** Lists the detectors of an intersection under the channels that its event log uses. */
import { statSync } from 'node:fs';
import {
  cabinetFile,
  NODE_WRITER_PREFIX,
  NTCIP_WRITER,
} from '../../formats/event-log/files/cabinet-files.ts';
import {
  DETECTORS_HEADER,
  formatDetectorRows,
  statesChannels,
} from '../../formats/event-log/writing/detectors-text.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

/**
 * Returns the table for `greenwave measures --detectors`. Only a node logs default channels, so the
 * process that wrote the log in `folder` last decides whether they are listed. Without a log, they
 * are listed if the file states no channel. Throws `OperatorError`.
 */
export const formatDetectorTable = (
  district: District,
  intersection: Intersection,
  folder: string,
): string => {
  const { id } = intersection;
  const writtenAt = (writer: string) =>
    statSync(cabinetFile(folder, id, writer), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const nodeMs = Math.max(
    ...nodesOf(intersection).map((node) => writtenAt(NODE_WRITER_PREFIX + node)),
  );
  const ntcipMs = writtenAt(NTCIP_WRITER);
  const isStated = statesChannels(district, intersection);
  const hasDefaultChannels = nodeMs === ntcipMs ? !isStated : nodeMs > ntcipMs;
  if (!hasDefaultChannels && !isStated) {
    throw new OperatorError(
      `the log of ${id} has the detector numbers of its NTCIP controller, which the district file does not state; give its lanes a number, or use a file from greenwave ntcip --read-timing`,
    );
  }
  return DETECTORS_HEADER + formatDetectorRows(district, intersection, { hasDefaultChannels });
};
