/** The kinds of vehicle detection that a simulated street can have. */
import { SENSING, type Sensing } from '../../../protocol/cabinet/sensor-readings.ts';

/** The levels that lay the detectors of the scenario's Synchro file, alone or with advance loops. */
const EXISTING_LEVELS = ['existing', 'existing+advance'] as const;
export const DETECTION_LEVELS = [...SENSING, ...EXISTING_LEVELS] as const;
export type DetectionLevel = (typeof DETECTION_LEVELS)[number];

export const isExistingLevel = (level: DetectionLevel): level is (typeof EXISTING_LEVELS)[number] =>
  EXISTING_LEVELS.some((one) => one === level);

/** Returns the kind of readings that the nodes get. */
export const sensingOf = (level: DetectionLevel): Sensing =>
  isExistingLevel(level) ? 'loops' : level;
