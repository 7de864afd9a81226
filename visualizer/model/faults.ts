/**
 * Recognises the lines that record a fault or its repair. A simulation, `greenwave up` and
 * `greenwave watch` each record these in their own way.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { DistrictView } from './district-view.ts';
import type { Fault } from './episode-view.ts';
import { type FaultNote, parseFaultNote } from './fault-notes.ts';
import { isBlocked, type NetworkView } from './network-view.ts';

/** True if the node has fallen silent without notice. Such a fault may be recorded late. */
export const isOutage = (fault: Fault): fault is Fault & { readonly node: string } =>
  'node' in fault && fault.kind !== 'stopping' && !isRepair(fault);

/** True if an observer reports an incarnation as running after it has itself reported its stop. */
export const isLateObservation = (
  { node, standing, incarnation }: JournalLine & { readonly kind: 'seen' },
  { nodes }: DistrictView,
): boolean => {
  const stopped = nodes.get(node)?.stoppedIncarnation;
  return standing === 'there' && stopped !== undefined && (incarnation ?? stopped) === stopped;
};

/** True if the fault is only the end of a departure that the node has announced. */
export const isExpectedLoss = (fault: Fault, { nodes }: DistrictView): boolean => {
  const node = fault.kind === 'lost' ? nodes.get(fault.node) : undefined;
  return Boolean(node?.hasStopped || node?.isRetired);
};

export const isRepair = ({ kind }: Fault): boolean =>
  kind === 'restarted' || kind === 'returned' || kind === 'reconnected';

/** Returns the fault that `line` records. `before` is the district before that line. */
export const findFault = (line: JournalLine, before: DistrictView): Fault | undefined => {
  const fault = parseFault(line, before);
  if (!fault || !('node' in fault)) return fault;
  const standing = before.nodes.get(fault.node)?.standing;
  // A first start is no restart, and a node that is down cannot fail again.
  const isChange = standing !== undefined && (standing === 'down') === isRepair(fault);
  return isChange ? fault : undefined;
};

const parseFault = (line: JournalLine, before: DistrictView): Fault | undefined => {
  const { node } = line;
  switch (line.kind) {
    case 'process':
      if (line.standing === 'ended')
        return { kind: line.how?.includes('SIGKILL') ? 'killed' : 'exited', node };
      if (line.standing === 'stopped') return { kind: 'suspended', node };
      return line.standing === 'started' ? { kind: 'restarted', node } : undefined;
    case 'seen':
      if (isLateObservation(line, before)) return undefined;
      return { kind: line.standing === 'gone' ? 'lost' : 'returned', node };
    case 'state':
      return line.machine === 'node' ? { kind: 'restarted', node } : undefined;
    case 'fact':
      return line.event.type === 'node.stopping' ? { kind: 'stopping', node } : undefined;
    case 'error':
      return node === 'city'
        ? parseInjectedFault(parseFaultNote(line.message, line.fault), before)
        : undefined;
    default:
      return undefined;
  }
};

const hasFurtherCuts = ({ sides, cuts }: NetworkView, other: NetworkView): boolean =>
  (sides.length > 0 && sides !== other.sides) || cuts.some(([a, b]) => !isBlocked(other, a, b));

const parseInjectedFault = (
  note: FaultNote | undefined,
  before: DistrictView,
): Fault | undefined => {
  switch (note?.kind) {
    case 'killed':
      return { kind: 'killed', node: note.node };
    case 'stalled':
      return { kind: 'suspended', node: note.node, forMs: note.forMs };
    case 'started':
      return { kind: 'restarted', node: note.node };
    case 'network': {
      const after = note.change(before.network);
      if (hasFurtherCuts(after, before.network)) return { kind: 'cut' };
      return hasFurtherCuts(before.network, after) ? { kind: 'reconnected' } : undefined;
    }
    default:
      return undefined;
  }
};
