/**
 * Tells messages that other nodes wait for from those that can be spared, because they are repeated
 * anyway. The latter are dropped first when there is too much to send or to receive.
 */

/**
 * Elections, log replication, leases, the founding of a group, and messages about the end of an
 * incarnation.
 */
const NEEDED: ReadonlySet<string> = new Set([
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

export const isNeeded = (type: string): boolean => NEEDED.has(type);
