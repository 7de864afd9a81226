/**
 * Parses the log messages about injected faults that a simulation or `greenwave up` writes to its
 * journal. The messages are human-readable text, such as `kill n3`. A test generates every kind of
 * message in a simulation and checks that this parser handles it.
 */
import type { NetworkView } from './network-view.ts';

export type FaultNote =
  | { readonly kind: 'started' | 'killed' | 'stopping' | 'resumed'; readonly node: string }
  | { readonly kind: 'stalled'; readonly node: string; readonly forMs: number }
  | { readonly kind: 'drifting'; readonly node: string; readonly ppm: number }
  | { readonly kind: 'network'; readonly change: (network: NetworkView) => NetworkView };

type NoteParser = (...captures: string[]) => FaultNote;

const network = (change: (network: NetworkView) => NetworkView): FaultNote => ({
  kind: 'network',
  change,
});

const removeCut = ({ cuts }: NetworkView, from: string, to: string) =>
  cuts.filter(([a, b]) => a !== from || b !== to);

const NOTE_PARSERS: readonly (readonly [RegExp, NoteParser])[] = [
  [/^kill (\S+?)(?:, host and all)?$/, (node = '') => ({ kind: 'killed', node })],
  [/^start (\S+)(?: with an empty disk)?$/, (node = '') => ({ kind: 'started', node })],
  [/^stop (\S+)$/, (node = '') => ({ kind: 'stopping', node })],
  [
    /^(?:stall|suspend the host of) (\S+) for (\S+) ms$/,
    (node = '', ms = '0') => ({ kind: 'stalled', node, forMs: Number(ms) }),
  ],
  [
    /^clock of (\S+) drifts by (\S+) ppm$/,
    (node = '', ppm = '0') => ({ kind: 'drifting', node, ppm: Number(ppm) }),
  ],
  [
    /^cut (\S+) → (\S+)$/,
    (from = '', to = '') =>
      network((current) => ({ ...current, cuts: [...removeCut(current, from, to), [from, to]] })),
  ],
  [
    /^mend (\S+) → (\S+)$/,
    (from = '', to = '') =>
      network((current) => ({ ...current, cuts: removeCut(current, from, to) })),
  ],
  [
    /^slow (\S+) → (\S+) by (\S+) ms$/,
    (from = '', to = '', ms = '0') =>
      network((current) => {
        const others = current.slow.filter(([a, b]) => a !== from || b !== to);
        const byMs = Number(ms);
        return { ...current, slow: byMs > 0 ? [...others, [from, to, byMs] as const] : others };
      }),
  ],
  [
    /^partition (.+)$/,
    (text = '') => {
      const sides = text.split(' | ').map((side) => side.split('+'));
      return network((current) => ({ ...current, sides }));
    },
  ],
  [/^reunite$/, () => network((current) => ({ ...current, sides: [] }))],
  [/^heal$/, () => network((current) => ({ ...current, sides: [], cuts: [], slow: [] }))],
  [
    /^network (\{.*\})$/,
    (text = '{}') => {
      const { lossRatio, latencyMsMax } = JSON.parse(text) as Partial<NetworkView>;
      return network((current) => ({
        ...current,
        lossRatio: lossRatio ?? current.lossRatio,
        latencyMsMax: latencyMsMax ?? current.latencyMsMax,
      }));
    },
  ],
];

/**
 * Parses a log message about an injected fault. Returns undefined if the message does not affect
 * the displayed state.
 */
export const parseFaultNote = (message: string): FaultNote | undefined => {
  for (const [pattern, parse] of NOTE_PARSERS) {
    const match = pattern.exec(message);
    if (match) return parse(...match.slice(1));
  }
  return undefined;
};
