/**
 * Classifies messages by priority. A message has high priority if other nodes are waiting for it,
 * and low priority if it will be sent again anyway. Under overload, low-priority messages are
 * dropped first, both when sending and when receiving.
 */

/**
 * High-priority message types: elections, log replication, leases, cluster bootstrap, and messages
 * that determine whether a node has failed or left.
 */
const HIGH_PRIORITY_TYPES: ReadonlySet<string> = new Set([
  'election.poll',
  'election.lean',
  'election.claim',
  'election.vote',
  'election.handover',
  'replica.prepare',
  'replica.ack',
  'replica.chunk',
  'replica.propose',
  'replica.answer',
  'replica.forward',
  'lease.renew',
  'lease.grant',
  'genesis.prepare',
  'genesis.promise',
  'genesis.propose',
  'genesis.accept',
  'membership.goodbye',
  'membership.present',
  'detector.alive',
  'detector.vouch',
]);

export const isHighPriority = (type: string): boolean => HIGH_PRIORITY_TYPES.has(type);
