/**
 * Inputs that raise the detector alarm A0302 while they are on (`--alarm-input`). They allow a test
 * of the alarm path from the control room, as the official RSMP validator performs it. They exist
 * only in the gateway, so they affect neither the detector nor the signals.
 */
import type { BinarySignal } from '../exchange-list/controller.ts';
import type { RaisedAlarm } from '../session/equipment.ts';
import type { DetectorLogic } from './detectors.ts';

export interface AlarmInput {
  readonly input: number;
  /** The number of the detector logic whose alarm the input raises. */
  readonly detector: number;
}

export class AlarmInputs {
  readonly #inputs: readonly AlarmInput[];
  readonly #now: () => number;
  readonly #forced = new Map<number, { readonly isOn: boolean; readonly untilMs: number }>();

  /** `now` returns monotonic time in milliseconds. */
  constructor(inputs: readonly AlarmInput[], now: () => number) {
    this.#inputs = inputs;
    this.#now = now;
  }

  get numbers(): number[] {
    return this.#inputs.map(({ input }) => input);
  }

  force(input: number, { isOn, forMs }: { readonly isOn: boolean; readonly forMs: number }): void {
    this.#forced.set(input, { isOn, untilMs: this.#now() + forMs });
  }

  release(input: number): void {
    this.#forced.delete(input);
  }

  signals(): BinarySignal[] {
    return this.numbers.map((number) => this.#signalOf(number));
  }

  alarms(detectors: readonly DetectorLogic[]): RaisedAlarm[] {
    const isRaised = ({ number }: DetectorLogic) =>
      this.#inputs.some(({ input, detector }) => detector === number && this.#signalOf(input).isOn);
    return detectors.filter(isRaised).map(({ number, of }) => ({
      component: { kind: 'detector', number },
      code: 'A0302',
      details: {
        detector: of,
        type: 'input',
        errormode: 'off',
        manual: 'False',
        logicerror: 'always_on',
      },
      isAcknowledged: false,
    }));
  }

  #signalOf(number: number): BinarySignal {
    const forced = this.#forced.get(number);
    const isForced = forced !== undefined && this.#now() < forced.untilMs;
    return { number, isForced, isOn: isForced && forced.isOn };
  }
}
