/** The detector configuration: the phase and function of each vehicle detector. */
export interface Detector {
  readonly device: string;
  readonly phase: number;
  /**
   * The detector function. `Advance` is a few hundred feet upstream of the stop line, `Presence` is
   * at the stop line, and `Yellow_Red` is just downstream of it.
   */
  readonly purpose: string;
  /** The detector channel, which is the parameter of the detector's events. */
  readonly channel: number;
}

/** The detector functions that the measures use. A detector file may contain other functions. */
export const PURPOSES = ['Advance', 'Presence', 'Yellow_Red'] as const;
export type Purpose = (typeof PURPOSES)[number];
