/** The result that the import worker sends to the web UI's main thread. */

/** A mistake in a file, or a warning about it. */
export interface Finding {
  /** A line and column, or the affected part of the input. Empty if the message includes it. */
  readonly place: string;
  readonly message: string;
}

/** A district that passed validation. */
export interface OpenedDistrict {
  readonly kind: 'district';
  /** The name of the file that the district was read from. */
  readonly fileName: string;
  readonly format: 'district' | 'synchro' | 'sumo';
  /** The content of the district file. */
  readonly content: object;
  readonly intersectionCount: number;
  /** What the import changed or omitted. */
  readonly importWarnings: readonly Finding[];
  /** Signal times that are valid, but below common practice. */
  readonly timingWarnings: readonly Finding[];
}

export interface RejectedFiles {
  readonly kind: 'rejected';
  readonly mistakes: readonly Finding[];
}

/** The main thread opens journals and event logs itself, because it keeps their whole content. */
export type ImportOutcome =
  | OpenedDistrict
  | RejectedFiles
  /** `otherwise` says what the files are, if they turn out not to be event logs. */
  | { readonly kind: 'journal' | 'eventLogs'; readonly otherwise?: RejectedFiles }
  /** The files with these names are event logs of the district's intersections. */
  | { readonly kind: 'districtLogs'; readonly content: object; readonly logs: readonly string[] };
