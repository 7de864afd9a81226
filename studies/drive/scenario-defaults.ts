/**
 * The defaults of a run that depend on its scenario. One that was built from a Synchro file knows the
 * district and the detectors that the street would have, and that its demand fills the whole run.
 */

import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { DRIVE_DEFAULTS, type DriveOptions } from './drive-options.ts';
import type { DetectionLevel } from './simulator/detection-levels.ts';

/** Returns `existing` if the scenario knows the detectors of every signalised lane. */
export const selectDefaultDetection = ({
  street,
  roads,
}: Pick<SumoScenario, 'street' | 'roads'>): DetectionLevel => {
  const signalised = new Set(
    roads.connections.flatMap(({ from, fromLane, signal }) =>
      signal ? `${from}_${fromLane}` : [],
    ),
  );
  const isKnown = street?.lanes.every(({ id, detectors }) => detectors || !signalised.has(id));
  return isKnown ? 'existing' : 'vehicles';
};

/**
 * Returns the path of the record with the scenario's own district, unless the options name another
 * file or ask for something that only an import of the network can do.
 */
export const selectOwnDistrict = (
  { districtRecord }: Pick<SumoScenario, 'districtRecord'>,
  options: Omit<DriveOptions, 'control'>,
): string | undefined => {
  const { redClearanceS = DRIVE_DEFAULTS.redClearanceS, minGreenS = DRIVE_DEFAULTS.minGreenS } =
    options;
  const importsNetwork =
    options.fromNetwork ||
    options.amberS !== undefined ||
    redClearanceS !== DRIVE_DEFAULTS.redClearanceS ||
    minGreenS !== DRIVE_DEFAULTS.minGreenS ||
    options.keepClearanceTimes === false ||
    options.allowNewPhasing ||
    options.trustGeometry;
  return importsNetwork || options.districtFile !== undefined ? undefined : districtRecord;
};

const FILL_TIME_S_MAX = 300;

/** Returns the warm-up in which empty streets fill: a third of the period, within a limit. */
export const computeFillTimeS = ({
  beginS,
  endS = Number.POSITIVE_INFINITY,
}: {
  readonly beginS: number;
  readonly endS?: number | undefined;
}): number => Math.min(FILL_TIME_S_MAX, Math.floor((endS - beginS) / 3));

/**
 * Returns the warm-up of a run that ends at `endS`. The demand of a scenario without a street record
 * may end at any time, so all of its trips count.
 */
export const selectDefaultWarmUpS = (
  { street, beginS, endS }: Pick<SumoScenario, 'street' | 'beginS' | 'endS'>,
  untilS = endS,
): number => (street ? computeFillTimeS({ beginS, endS: untilS }) : 0);
