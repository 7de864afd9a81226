/**
 * Selects the journal lines that `--quiet` prints: those that record a fault, an operator's action
 * or a change in the cluster. A service at rest then writes almost nothing, which spares the SD card
 * of a cabinet. Events are listed explicitly, so that a new periodic event cannot fill the log.
 * Crash reports and event logs still receive every line.
 */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { isOperatorCommand } from '../../protocol/district/log/command-traits.ts';

const NOTABLE_FACTS: ReadonlySet<string> = new Set<Fact['type']>([
  'contract.changed',
  'detector.suspected',
  'election.elected',
  'election.lost',
  'enrolment.enrolled',
  'genesis.formed',
  'lamps.lost',
  'lamps.ready',
  'lamps.refused',
  'membership.joined',
  'membership.left',
  'membership.outlived',
  'merge.yielded',
  'orders.changed',
  'orders.checked',
  'phases.doubted',
  'sensors.failed',
  'sensors.restored',
  'sensors.undercounting',
  'wire.opened',
]);

const isNotableFact = (fact: Fact): boolean => {
  if (fact.type !== 'replica.committed') return NOTABLE_FACTS.has(fact.type);
  // Plans are large, and the leader also adopts them by itself as the traffic changes.
  return isOperatorCommand(fact.command) && fact.command.kind !== 'plan.adopt';
};

const isOutOfService = (lamps: Lamps): boolean =>
  Object.values(lamps).every((lamp) => ['flashingAmber', 'flashingRed', 'dark'].includes(lamp));

const hasGreen = (lamps: Lamps): boolean =>
  Object.values(lamps).some((lamp) => lamp === 'green' || lamp === 'greenPermissive');

const REFUSAL_PERIOD_MS = 600_000;

/**
 * Creates a function that returns true for the lines to print. Of the lamp changes, it selects
 * those from the start, or from flashing or dark, up to and including the next green. A
 * refusal of the lamps, which a node provokes again with each retry, is printed once until a green.
 * The refusal of a peer that keeps retrying, such as an outdated node, is printed once in each period.
 */
export const createQuietFilter = (): ((line: JournalLine) => boolean) => {
  const cyclingIntersections = new Set<string>();
  const refusalByNode = new Map<string, string>();
  let refusals = { period: 0, printed: new Set<string>() };
  return (line) => {
    switch (line.kind) {
      case 'refused': {
        const period = Math.floor(line.t / REFUSAL_PERIOD_MS);
        if (period !== refusals.period) refusals = { period, printed: new Set() };
        const key = JSON.stringify([line.node, line.peer, line.reason]);
        if (refusals.printed.has(key)) return false;
        refusals.printed.add(key);
        return true;
      }
      case 'error':
      case 'mode':
      case 'timetable':
      case 'alarm':
        return true;
      case 'fact':
        if (line.event.type === 'lamps.shown' && hasGreen(line.event.lamps))
          refusalByNode.delete(line.node);
        if (line.event.type === 'lamps.refused') {
          if (refusalByNode.get(line.node) === line.event.reason) return false;
          refusalByNode.set(line.node, line.event.reason);
        }
        return isNotableFact(line.event);
      case 'lamps': {
        const { intersection, lamps } = line;
        if (isOutOfService(lamps)) cyclingIntersections.delete(intersection);
        const isPrinted = !cyclingIntersections.has(intersection);
        if (hasGreen(lamps)) cyclingIntersections.add(intersection);
        return isPrinted;
      }
      default:
        return false;
    }
  };
};
