/**
 * The oracle's rule for warnings: if one member hears another, and they have no leader or two for
 * 60 s, one of them has warned during that fault, and named the network or a missing member. A
 * leader that does not hear its follower is no common leader.
 */
import { isUp, type Member, type SimulatedMembers } from './simulated-members.ts';

const SILENCE_MS = 60_000;
/** Longer than the interval between the announcements of one of seven members. */
const HEARING_MS = 10_000;
/** A fault that returns within this time is the same occurrence. */
const RECURRENCE_MS = 30_000;
const NETWORK = /\b(network|firewalls?|multicast|TCP|UDP)\b/;

const shareLeader = (a: Member, b: Member) =>
  a.leader !== null && a.leader === b.leader && a.cluster === b.cluster;

/** Returns a check that must be called several times a second. */
export const watchSilentFaults = (members: SimulatedMembers, violate: (text: string) => void) => {
  const { clock } = members;
  /** The members that have warned since all last had one leader for a while. */
  const warned = new Set<Member>();
  let faultyMs = 0;
  let apartSinceMs = new Map<string, number>();
  members.listeners.push({
    onWarning: (member, message) => {
      const words = message.split(/\W+/);
      const isMissing = ({ id }: Member) => !members.all.some((one) => one.id === id && isUp(one));
      const namesMissing = members.all.some((one) => isMissing(one) && words.includes(one.id));
      if (NETWORK.test(message) || namesMissing) warned.add(member);
    },
  });
  const hears = (a: Member, b: Member) =>
    clock.now() - (a.heardMs.get(b.address ?? '') ?? Number.NEGATIVE_INFINITY) <= HEARING_MS;
  const isApart = (a: Member, b: Member) =>
    !shareLeader(a, b) || (a !== b && a.leader === b.id && !hears(b, a));
  return () => {
    const nowMs = clock.now();
    const running = members.up.filter(({ status, isFrozen }) => status === 'running' && !isFrozen);
    const apart = new Map<string, number>();
    for (const a of running) {
      for (const b of running.filter((one) => isApart(a, one))) {
        faultyMs = nowMs;
        if (a === b || !hears(a, b)) continue;
        const pair = `${a.host} hears ${b.host}`;
        const sinceMs = apartSinceMs.get(pair) ?? nowMs;
        if (nowMs - sinceMs < SILENCE_MS || warned.has(a) || warned.has(b))
          apart.set(pair, sinceMs);
        else violate(`${pair}, and they have had no common leader for 60 s without a warning`);
      }
    }
    apartSinceMs = apart;
    if (nowMs - faultyMs > RECURRENCE_MS) warned.clear();
  };
};
