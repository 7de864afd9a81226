/** The messages that a healthy district repeats. They outnumber all others, so views hide them. */
import type { MessageType } from './messages.ts';

export const ROUTINE_MESSAGES: readonly string[] = [
  // Failure detection, discovery, clock synchronisation and read leases.
  'detector.beat',
  'detector.pulse',
  'detector.probe',
  'detector.alive',
  'membership.announce',
  'timekeeper.ask',
  'timekeeper.tell',
  'lease.renew',
  'lease.grant',
  // Periodic reports to other nodes.
  'arrivals.forecast',
  'arrivals.tell',
  'demand.tell',
  'keys.report',
  // Reports to observers, which repeat their requests.
  'phases.ask',
  'phases.tell',
  'node.alarms',
  'node.forecast',
  'node.fetchLog',
  'node.logPart',
] satisfies MessageType[];
