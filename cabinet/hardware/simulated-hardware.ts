/** Records which hardware objects switch no real bulb. See `review-gate.ts`. */

const simulated = new WeakSet<object>();

export const markSimulated = <H extends object>(hardware: H): H => {
  simulated.add(hardware);
  return hardware;
};

export const isReal = (hardware: object | undefined): boolean =>
  hardware !== undefined && !simulated.has(hardware);
