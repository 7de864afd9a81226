/** The input of a report: traffic studies that compare signal controls on the same seeds. */

import type { ImportWarning } from '../../formats/import/import-result.ts';
import type { LengthUnit } from '../../formats/sumo/io/street-record.ts';
import type { CheckedRun } from '../comparison/invalid-run.ts';
import type { TimeSpaceDiagram } from '../diagrams/time-space-diagram.ts';
import type { DetectionNote } from '../drive/detection/detection-notes.ts';
import type { FallbackReason } from '../drive/fallback-time.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import type { Markup } from './html.ts';

/** The figures of one run. Of the additional fields, a baseline has only `longestRedS`. */
export interface ReportRun extends RunFigures, CheckedRun {
  /** The detection, as `--detection` states it. */
  readonly sense?: string;
  readonly controlledLights?: readonly string[];
  readonly fixedTimeLights?: readonly string[];
  readonly lightCount?: number;
  readonly longestRedS?: number;
  readonly fallbackPercent?: number;
  readonly fallbackReasons?: readonly FallbackReason[];
  readonly detectionNotes?: readonly DetectionNote[];
  readonly controller?: { readonly fallbackPercent: number } | undefined;
}

/** One way to control the signals of a scenario. */
export interface Variant {
  /** Such as `Existing program` or `Adaptive control, loops`. */
  readonly name: string;
  /** One run for each of the study's seeds, in the same order, measured `byIntersection`. */
  readonly runs: readonly ReportRun[];
  /** From the run with the first seed. */
  readonly timeSpace?: TimeSpaceDiagram | undefined;
  /** Conditions and remarks in addition to those of the study. */
  readonly conditions?: readonly Condition[];
  readonly notes?: readonly string[];
  /** The warnings of the import that built the district for this control. */
  readonly importWarnings?: readonly ImportWarning[];
}

export type Condition = readonly [name: string, value: string];

export interface Study {
  /** The name of the street, or else of the scenario. */
  readonly name: string;
  /** The unit of the Synchro file. Default: metres. */
  readonly lengthUnit?: LengthUnit | undefined;
  readonly seeds: readonly number[];
  /** Everything other than the seeds that the results depend on. */
  readonly conditions: readonly Condition[];
  /** Remarks that the reader must not miss. They are shown before the results. */
  readonly notes?: readonly string[];
  /** Further sections, which follow the level of service. */
  readonly sections?: Markup;
  readonly before: Variant;
  /** Each of these is compared with `before`. */
  readonly after: readonly Variant[];
  /** The runs in which SUMO's actuated control replaces the fixed times of `before`, if any. */
  readonly actuatedRuns?: readonly ReportRun[];
}

export interface Report {
  readonly title: string;
  /** The arguments of `greenwave` that repeat the study. */
  readonly command: readonly string[];
  readonly studies: readonly Study[];
}
