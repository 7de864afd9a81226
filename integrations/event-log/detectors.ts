/** Which detector serves which phase, and as what. */
export interface Detector {
  readonly device: string;
  readonly phase: number;
  /**
   * `Advance`: some hundred feet before the stop line. `Presence`: at the stop line. `Yellow_Red`:
   * just behind it.
   */
  readonly purpose: string;
  /** The parameter of its events. */
  readonly channel: number;
}

/** The purposes that measures use. Files may have others. */
export const PURPOSES = ['Advance', 'Presence', 'Yellow_Red'] as const;
export type Purpose = (typeof PURPOSES)[number];
