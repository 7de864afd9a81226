/** Formats the first lines of `greenwave drive`, which compare the run with the existing program. */

import { formatList } from '../../protocol/list-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { SingleComparison } from '../../studies/comparison/single-comparison.ts';
import { describeUnservedCounts } from '../../studies/comparison/unserved-counts.ts';
import type { DriveOutcome } from '../../studies/drive/drive-run.ts';
import { shortenId } from './breakdown-text.ts';

const LIGHTS_SHOWN_MAX = 5;

const formatLights = (lights: readonly string[]): string => formatList(lights, LIGHTS_SHOWN_MAX);

export const formatComparison = (
  {
    meanDelayS,
    controlledLights,
    lightCount,
    keptPrograms,
    teleports,
    detectionNotes = [],
  }: DriveOutcome,
  {
    existingDelayS,
    existingTeleports = 0,
    changePercent,
    notCompared,
    unservedCounts,
    worseLights = [],
  }: SingleComparison,
): string => {
  const existing =
    existingDelayS === undefined
      ? ''
      : `, ${existingDelayS.toFixed(1)} s with the existing program`;
  const percent = changePercent === undefined ? undefined : Math.round(changePercent);
  const change = percent === undefined ? '' : ` (${percent > 0 ? '+' : ''}${percent} %)`;
  const others = lightCount - controlledLights.length;
  const worse = worseLights.map(
    (one) =>
      `${shortenId(one.id)} (${one.existingDelayS.toFixed(1)} → ${one.meanDelayS.toFixed(1)} s)`,
  );
  return [
    `delay per vehicle: ${meanDelayS.toFixed(1)} s with Greenwave${existing}${change}`,
    ...describeUnservedCounts(unservedCounts),
    `Greenwave controlled ${controlledLights.length} of ${pluralise(lightCount, 'traffic light')}` +
      (others > 0 ? `; ${others} stayed with SUMO, with unchanged programs and times` : '') +
      (keptPrograms.length > 0 ? ' (--lights all tries the kept lights too)' : ''),
    notCompared === undefined
      ? `lights that got clearly worse: ${formatLights(worse) || 'none'}`
      : `there is no percentage, because ${notCompared}`,
    ...(existingDelayS !== undefined && teleports + existingTeleports > 0
      ? [
          `jams distort these delays: ${pluralise(teleports, 'teleport')} with Greenwave, ${existingTeleports} with the existing program`,
        ]
      : []),
    ...detectionNotes.map(({ message }) => message),
    'this is one seed; --seeds 1..5 shows whether a difference is chance',
  ].join('\n');
};
