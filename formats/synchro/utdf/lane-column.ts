/** The lanes and the traffic of one movement at a Synchro node, as `lanes.ts` reads them. */
import type { Heading, Turn } from './movements.ts';

/** One column of [Lanes]: a turning movement, and the lanes that are counted under it. */
export interface LaneColumn {
  readonly node: string;
  /** The name of the column in lower case, such as `nbl`. */
  readonly key: string;
  readonly heading: Heading;
  readonly turn: Turn;
  /** The upstream and downstream Synchro nodes. Empty if the file does not name them. */
  readonly from: string;
  readonly to: string;
  /** 0 for a movement that uses the lanes of a neighbouring column. */
  readonly lanes: number;
  /** True if the outermost lane also serves the movements to the left, or to the right. */
  readonly sharesLeft: boolean;
  readonly sharesRight: boolean;
  /** The share of a turn with its own lanes that uses the shared lane beside them, if stated. */
  readonly sharedLaneShare: number | undefined;
  readonly widthM: number;
  /** The length and the number of the turn bays. Undefined for lanes of full length. */
  readonly storageM: number | undefined;
  readonly storageLanes: number | undefined;
  readonly gradePercent: number;
  readonly isTownCentre: boolean;
  readonly idealFlowVph: number;
  /** A saturation flow that the engineer entered, which the file marks with an asterisk. */
  readonly statedSaturationVph: number | undefined;
  readonly lostTimeAdjustS: number;
  /** The hourly volume, including growth. Undefined if the cell is empty. */
  readonly volumeVph: number | undefined;
  readonly peakHourFactor: number;
  readonly heavyShare: number;
  /** The pedestrians that conflict with a turn. */
  readonly pedestriansPerHour: number;
  readonly busStopsPerHour: number;
  /** The phases as the file lists them, which may include phases without a timing. */
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
  /** True for a turn that bypasses the signal. */
  readonly isFree: boolean;
  /** `Allow RTOR`, unless the movement crosses the traffic of another approach. */
  readonly allowsTurnOnRed: boolean;
}
