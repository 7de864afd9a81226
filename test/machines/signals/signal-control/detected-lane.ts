/**
 * One lane with cars and loops. A car accelerates up to the speed limit, and keeps a time gap to
 * the car ahead or to a closed stop line (Newell 2002). A queue therefore leaves at about 1,900
 * cars an hour, keeps a long zone occupied, and leaves gaps on a short loop.
 */

export const STEP_MS = 100;
const STEP_S = STEP_MS / 1000;
const LANE_M = 150;
const CAR_M = 4.8;
const SPACING_M = 7;
const TIME_GAP_S = 1.2;
const SPEED_MPS = 13.4;
const ACCELERATION_MPS2 = 2;
const BRAKING_MPS2 = 3.5;
/** A waiting car's distance from the stop line. */
const STOP_M = 0.3;

export interface Loop {
  /** The distance from the stop line to the loop's downstream end. */
  readonly distanceM: number;
  readonly lengthM: number;
  /** The times from each on edge to the next off edge. */
  readonly occupied: { fromMs: number; untilMs: number }[];
}

export class DetectedLane {
  readonly loops: readonly Loop[];
  /** `frontM` is negative before the stop line. The first car leads. */
  #cars: { frontM: number; speedMps: number }[] = [];

  constructor(loops: readonly Omit<Loop, 'occupied'>[]) {
    this.loops = loops.map((loop) => ({ ...loop, occupied: [] }));
  }

  /** Adds a car, unless the queue fills the lane. */
  addCar(): void {
    const lastM = this.#cars.at(-1)?.frontM ?? 0;
    if (lastM > SPACING_M - LANE_M) this.#cars.push({ frontM: -LANE_M, speedMps: SPEED_MPS });
  }

  /** Moves the cars up to `atMs`. If the stop line is not open, those that can still stop do so. */
  step(atMs: number, { isOpen }: { readonly isOpen: boolean }): void {
    let aheadM = Number.POSITIVE_INFINITY;
    for (const car of this.#cars) {
      const { frontM, speedMps } = car;
      const stops = !isOpen && speedMps ** 2 / (2 * BRAKING_MPS2) <= -frontM;
      const lineMps = Math.sqrt(BRAKING_MPS2 * Math.max(0, -STOP_M - frontM));
      car.speedMps = Math.min(
        speedMps + ACCELERATION_MPS2 * STEP_S,
        stops ? Math.min(lineMps, SPEED_MPS) : SPEED_MPS,
        Math.max(0, aheadM - SPACING_M - frontM) / TIME_GAP_S,
      );
      aheadM = frontM;
      car.frontM += car.speedMps * STEP_S;
    }
    if ((this.#cars[0]?.frontM ?? 0) > LANE_M / 3) this.#cars.shift();
    for (const loop of this.loops) this.#detect(loop, atMs);
  }

  #detect({ distanceM, lengthM, occupied }: Loop, atMs: number): void {
    const isOn = this.#cars.some(
      ({ frontM }) => frontM > -distanceM - lengthM && frontM - CAR_M < -distanceM,
    );
    const open =
      occupied.at(-1)?.untilMs === Number.POSITIVE_INFINITY ? occupied.at(-1) : undefined;
    if (isOn && !open) occupied.push({ fromMs: atMs, untilMs: Number.POSITIVE_INFINITY });
    if (!isOn && open) open.untilMs = atMs;
  }
}
