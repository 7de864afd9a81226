/** The code and the values of a fault that a simulation or `greenwave up` has injected. */
import { type Static, Type } from '../../schema.ts';

const id = Type.Optional(Type.String());
const number = Type.Optional(Type.Number());

export const injectedFaultSchema = Type.Object(
  {
    code: Type.String({
      description:
        'One of `kill`, `start`, `stop`, `stall`, `drift`, `cut`, `mend`, `slow`, `partition`, `heal` and `weather`. A later release may add codes.',
    }),
    node: id,
    from: id,
    to: id,
    durationMs: number,
    ppm: number,
    sides: Type.Optional(Type.Array(Type.Array(Type.String()))),
    lossRatio: number,
    latencyMsMax: number,
  },
  { description: 'The injected fault that the message describes. Absent in old journals.' },
);

export type InjectedFault = Static<typeof injectedFaultSchema>;
