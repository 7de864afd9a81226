/** The rows that every timing sheet has, whether it shows a retimed controller or a running district. */

export type SheetCell = string | number | undefined;

const RECALL_LABELS = {
  none: 'None',
  minimum: 'Min',
  pedestrian: 'Ped',
  maximum: 'Max',
  'rest-in-walk': 'Rest in walk',
};
export type Recall = keyof typeof RECALL_LABELS;

export const formatRecall = (recall: Recall | undefined): SheetCell =>
  recall && RECALL_LABELS[recall];

/** The settings of a phase that no plan changes. A phase may lack vehicles or a crossing. */
export interface PhaseSettings {
  readonly minGreenS?: number | undefined;
  readonly yellowS?: number | undefined;
  readonly allRedS?: number | undefined;
  readonly walkS?: number | undefined;
  readonly pedestrianClearanceS?: number | undefined;
  readonly passageS?: number | undefined;
  readonly recall?: Recall | undefined;
}

/** Maps the heading of each row to the function that reads its cell for a phase. */
export type PhaseRows<Phase> = Readonly<Record<string, (phase: Phase) => SheetCell>>;

export const SAFETY_ROWS = {
  'Minimum green (s)': ({ minGreenS }) => minGreenS,
  'Yellow (s)': ({ yellowS }) => yellowS,
  'All-red (s)': ({ allRedS }) => allRedS,
  'Walk (s)': ({ walkS }) => walkS,
  'Pedestrian clearance (s)': ({ pedestrianClearanceS }) => pedestrianClearanceS,
} satisfies PhaseRows<PhaseSettings>;

export const ACTUATION_ROWS = {
  'Passage time (s)': ({ passageS }) => passageS,
  Recall: ({ recall }) => formatRecall(recall),
} satisfies PhaseRows<PhaseSettings>;

/** Returns a table with one column for each phase. */
export const tabulatePhases = <Phase>(
  rows: PhaseRows<Phase>,
  phases: readonly Phase[],
): SheetCell[][] => Object.entries(rows).map(([name, read]) => [name, ...phases.map(read)]);

/** A titled part of a timing sheet. */
export interface SheetBlock {
  readonly title: string;
  /** The first row of each table has its headings. */
  readonly tables: readonly SheetCell[][][];
  readonly notes: readonly string[];
}
