/**
 * Reads the journal lines about faults that a simulation or `greenwave up` has injected. A line has
 * a code and values in its field `fault`. In a journal of an earlier release it has only a message,
 * such as `kill n3`, which is parsed into the same form.
 */
import type { InjectedFault } from '../../protocol/district/journal/injected-fault.ts';
import type { NetworkView } from './network-view.ts';

export type FaultNote =
  | { readonly kind: 'started' | 'killed' | 'stopping' | 'resumed'; readonly node: string }
  | { readonly kind: 'stalled'; readonly node: string; readonly forMs: number }
  | { readonly kind: 'drifting'; readonly node: string; readonly ppm: number }
  | { readonly kind: 'network'; readonly change: (network: NetworkView) => NetworkView };

const MESSAGE_PARSERS: readonly (readonly [RegExp, (...captures: string[]) => InjectedFault])[] = [
  [/^kill (\S+?)(?:, host and all)?$/, (node = '') => ({ code: 'kill', node })],
  [/^start (\S+)(?: with an empty disk)?$/, (node = '') => ({ code: 'start', node })],
  [/^stop (\S+)$/, (node = '') => ({ code: 'stop', node })],
  [
    /^(?:stall|suspend the host of) (\S+) for (\S+) ms$/,
    (node = '', ms = '0') => ({ code: 'stall', node, durationMs: Number(ms) }),
  ],
  [
    /^clock of (\S+) drifts by (\S+) ppm$/,
    (node = '', ppm = '0') => ({ code: 'drift', node, ppm: Number(ppm) }),
  ],
  [/^(cut|mend) (\S+) → (\S+)$/, (code = '', from = '', to = '') => ({ code, from, to })],
  [
    /^slow (\S+) → (\S+) by (\S+) ms$/,
    (from = '', to = '', ms = '0') => ({ code: 'slow', from, to, durationMs: Number(ms) }),
  ],
  [
    /^partition (.+)$/,
    (text = '') => ({ code: 'partition', sides: text.split(' | ').map((side) => side.split('+')) }),
  ],
  [/^reunite$/, () => ({ code: 'partition', sides: [] })],
  [/^heal$/, () => ({ code: 'heal' })],
  [/^network (\{.*\})$/, (text = '{}') => ({ ...JSON.parse(text), code: 'weather' })],
];

const parseMessage = (message: string): InjectedFault | undefined => {
  for (const [pattern, parse] of MESSAGE_PARSERS) {
    const match = pattern.exec(message);
    if (match) return parse(...match.slice(1));
  }
  return undefined;
};

const network = (change: (network: NetworkView) => Partial<NetworkView>): FaultNote => ({
  kind: 'network',
  change: (current) => ({ ...current, ...change(current) }),
});

/** Returns the effect of an injected fault, or undefined if it does not affect the displayed state. */
export const parseFaultNote = (
  message: string,
  fault = parseMessage(message),
): FaultNote | undefined => {
  if (!fault) return undefined;
  const { node = '', from = '', to = '', durationMs = 0, ppm = 0, sides = [] } = fault;
  const isOtherLink = ([a, b]: readonly [string, string, ...unknown[]]) => a !== from || b !== to;
  switch (fault.code) {
    case 'kill':
      return { kind: 'killed', node };
    case 'start':
      return { kind: 'started', node };
    case 'stop':
      return { kind: 'stopping', node };
    case 'stall':
      return { kind: 'stalled', node, forMs: durationMs };
    case 'drift':
      return { kind: 'drifting', node, ppm };
    case 'cut':
      return network(({ cuts }) => ({ cuts: [...cuts.filter(isOtherLink), [from, to]] }));
    case 'mend':
      return network(({ cuts }) => ({ cuts: cuts.filter(isOtherLink) }));
    case 'slow': {
      const added = durationMs > 0 ? [[from, to, durationMs] as const] : [];
      return network(({ slow }) => ({ slow: [...slow.filter(isOtherLink), ...added] }));
    }
    case 'partition':
      return network(() => ({ sides }));
    case 'heal':
      return network(() => ({ sides: [], cuts: [], slow: [] }));
    case 'weather':
      return network((current) => ({
        lossRatio: fault.lossRatio ?? current.lossRatio,
        latencyMsMax: fault.latencyMsMax ?? current.latencyMsMax,
      }));
    default:
      return undefined;
  }
};
