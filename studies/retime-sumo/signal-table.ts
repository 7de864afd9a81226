/** Answers the queue model's questions about the signals from tables with one entry a second. */
import type { ExistingLight } from './existing-lights.ts';
import { cycleOf, type LightTiming, type Timing } from './timing.ts';

interface Signal {
  readonly light: number;
  readonly link: number;
}

const STATES = ['red', 'protected', 'permissive', 'stopThenTurn'] as const;
const CODES = new Map([
  ['G', 1],
  ['O', 1],
  ['g', 2],
  ['o', 2],
  ['s', 3],
]);
/** The effective green starts and ends this much later than the displayed green. */
const GREEN_LAG_S = 1;

interface LightTable {
  readonly timing: LightTiming;
  readonly cycleS: number;
  readonly seconds: number;
  /** The state and the time until the next green, for each link and second of the cycle. */
  readonly codes: Uint8Array;
  readonly waitsS: Float32Array;
}

export type ModelLight = Pick<ExistingLight, 'toFixedTime'>;

export class SignalTable {
  readonly #lights: readonly ModelLight[];
  #tables: readonly LightTable[] = [];

  constructor(lights: readonly ModelLight[]) {
    this.#lights = lights;
  }

  load(timing: Timing): void {
    this.#tables = timing.map((one, light) => {
      const table = this.#tables[light];
      if (table?.timing.durationsS === one.durationsS) return { ...table, timing: one };
      return buildTable(this.#lights[light] as ModelLight, one);
    });
  }

  /** Returns the first time from `fromS` at which traffic may pass a signal. */
  findGreenS({ light, link }: Signal, fromS: number): number {
    const table = this.#tables[light] as LightTable;
    const positionS = findPositionS(table, fromS);
    const second = Math.floor(positionS);
    const waitS = table.waitsS[link * table.seconds + second] ?? 0;
    // The margin keeps the result inside the green despite rounding.
    return waitS === 0 ? fromS : fromS + waitS - (positionS - second) + 1e-3;
  }

  stateAt({ light, link }: Signal, atS: number): (typeof STATES)[number] {
    const table = this.#tables[light] as LightTable;
    const code = table.codes[link * table.seconds + Math.floor(findPositionS(table, atS))];
    return STATES[code ?? 0] ?? 'red';
  }
}

const findPositionS = ({ timing, cycleS }: LightTable, atS: number): number => {
  const sinceS = atS - timing.offsetS - GREEN_LAG_S;
  return sinceS - Math.floor(sinceS / cycleS) * cycleS;
};

const buildTable = (light: ModelLight, timing: LightTiming): LightTable => {
  const { phases } = light.toFixedTime(timing);
  const cycleS = Math.max(1, cycleOf(timing));
  const seconds = Math.ceil(cycleS);
  const links = phases[0]?.state.length ?? 0;
  const codes = new Uint8Array(links * seconds);
  const waitsS = new Float32Array(links * seconds);
  for (let link = 0; link < links; link += 1) {
    const row = link * seconds;
    let startS = 0;
    for (const { state, durationS } of phases) {
      const endS = startS + durationS;
      const code = CODES.get(state[link] ?? '') ?? 0;
      codes.fill(code, row + Math.ceil(startS), row + Math.min(seconds, Math.ceil(endS)));
      startS = endS;
    }
    let waitS = Number.POSITIVE_INFINITY;
    for (let second = 2 * seconds - 1; second >= 0; second -= 1) {
      waitS = codes[row + (second % seconds)] === 0 ? waitS + 1 : 0;
      waitsS[row + (second % seconds)] = waitS;
    }
  }
  return { timing, cycleS, seconds, codes, waitsS };
};
