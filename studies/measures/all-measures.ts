/** The list of all performance measures, in output order. */
import { actuations } from './actuations.ts';
import { arrivalOnGreen } from './arrival-on-green.ts';
import { communications } from './communications.ts';
import { coordination } from './coordination.ts';
import { coordinationAgg } from './coordination-agg.ts';
import { detectorHealth } from './detector-health.ts';
import { fullPed } from './full-ped.ts';
import { hasData } from './has-data.ts';
import type { Measure } from './measure.ts';
import { pedDelay } from './ped-delay.ts';
import { phaseWait } from './phase-wait.ts';
import { splitFailures } from './split-failures.ts';
import { splits } from './splits.ts';
import { terminations } from './terminations.ts';
import { timeline } from './timeline.ts';
import { yellowRed } from './yellow-red.ts';

export const MEASURES: readonly Measure[] = [
  hasData,
  actuations,
  arrivalOnGreen,
  splitFailures,
  yellowRed,
  phaseWait,
  terminations,
  splits,
  coordination,
  coordinationAgg,
  communications,
  pedDelay,
  fullPed,
  detectorHealth,
  timeline,
];
