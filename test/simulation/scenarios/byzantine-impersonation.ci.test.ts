/**
 * An attacker with the node key can impersonate any node. These tests verify the claims of
 * docs/operate/security.md with complete nodes. While forged messages are being sent, the log may be
 * corrupted and there may be no leader, but the lamps stay safe and no node fails. Once the
 * messages stop, the nodes converge again.
 */
import { expect, test } from 'vitest';
import type { Intersection } from '../../../protocol/district/district.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { keyring } from '../../transport/keys.ts';
import {
  beatOf,
  convergenceMsAfter,
  factsOfType,
  HONEST,
  IMPERSONATED,
  latestTerm,
  leaderIn,
  replicaOf,
  runDespiteViolations,
  safetyViolations,
  sendRepeatedly,
  startByzantineSimulation,
  termIn,
} from './byzantine-simulation.ts';

test('a node rejoins the membership view soon after a forged goodbye in its name', async () => {
  const run = await startByzantineSimulation(21);
  const { city, impersonator } = run;
  const { name: district } = city.district;
  for (const id of HONEST)
    impersonator.send(id, { type: 'membership.goodbye', district, why: 'goodbye' });
  await runDespiteViolations(run, 1_000);
  expect(findConvergenceProblem(city)).toBeDefined();
  await runDespiteViolations(run, 10_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(replicaOf(city, 'n1').state.members).toHaveLength(5);
  expect(safetyViolations(run)).toEqual([]);
});

test('a node that is falsely reported dead rejoins the membership view', async () => {
  const run = await startByzantineSimulation(22);
  const { city, impersonator } = run;
  await sendRepeatedly(run, 2_000, (k) => {
    const peer = HONEST[k % 4] ?? 'n1';
    const { incarnation: peerIncarnation } = impersonator.lastFrom(peer);
    impersonator.send(IMPERSONATED, {
      type: 'detector.obituary',
      peer,
      peerIncarnation,
      reason: 'forged',
    });
  });
  await runDespiteViolations(run, 15_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(run.violated).toEqual([]);
});

test('forged reports of newer incarnations cause only a few restarts, and the incarnation stays within the clock-based limit', async () => {
  const run = await startByzantineSimulation(23);
  const { city, impersonator } = run;
  const incarnations = HONEST.map((id) => city.node(id).observed.incarnation);
  const { name: district } = city.district;
  await sendRepeatedly(run, 300, () => {
    for (const peer of HONEST) {
      const { incarnation: announced } = impersonator.lastFrom(peer);
      for (const known of [announced + 2 ** 40, Number.MAX_SAFE_INTEGER]) {
        impersonator.send(
          IMPERSONATED,
          { type: 'membership.life', district, peer, announced, known },
          { to: peer },
        );
      }
    }
  });
  expect(await convergenceMsAfter(run)).toBeDefined();
  for (const [k, id] of HONEST.entries()) {
    const gained = city.node(id).observed.incarnation - (incarnations[k] ?? 0);
    expect(gained).toBeLessThan(2 ** 40 + 2 ** 21);
  }
  expect(run.violated).toEqual([]);
});

test('with keys, a node is accepted again after an attack that forged a high message counter', async () => {
  const run = await startByzantineSimulation(24, keyring());
  const { city, impersonator } = run;
  for (const id of HONEST)
    impersonator.send(id, beatOf(impersonator, id), { counter: Number.MAX_SAFE_INTEGER });
  await runDespiteViolations(run, 4_000);
  expect(factsOfType(run, 'detector.suspected')).not.toEqual([]);
  await runDespiteViolations(run, 15_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(run.violated).toEqual([]);
});

/**
 * Returns a copy of an intersection that has no conflicts and shows green to all signal groups in
 * one stage.
 */
const withoutConflicts = (intersection: Intersection): Intersection => ({
  ...intersection,
  conflicts: [],
  stages: [{ id: 'all', green: intersection.groups.map(({ id }) => id) }],
  programs: [{ id: '0', offsetS: 0, steps: [{ stage: 'all', greenS: 20 }] }],
});

test('a plan with conflicting greens never lights them, whether it is proposed or forged into the log', async () => {
  const run = await startByzantineSimulation(25);
  const { city, impersonator } = run;
  const [first] = city.district.intersections;
  if (!first) throw new Error('the district has no intersection');
  const splits = [{ stage: 'all', splitS: 30 }];
  const plan = { id: 'wrong', cycleS: 30, intersections: [{ id: first.id, offsetS: 0, splits }] };
  const [leader, term] = [leaderIn(city), latestTerm(city)];
  // The leader rejects the proposal, because the plan refers to an unknown stage.
  impersonator.send(
    IMPERSONATED,
    { type: 'replica.propose', ticket: 1, command: { kind: 'plan.adopt', plan } },
    { to: leader },
  );
  await runDespiteViolations(run, 2_000);
  expect(factsOfType(run, 'replica.refused')).toMatchObject([{ peer: IMPERSONATED }]);
  // The followers accept the forged plan if the attacker impersonates the leader and also sends an
  // intersection description under which the plan is valid.
  const { announced } = impersonator.lastFrom('n1');
  const admit = { kind: 'district.admit' as const, node: 'n1', store: announced.store, links: [] };
  const { log } = replicaOf(city, 'n2');
  const prevIndex = log.offset + log.entries.length;
  impersonator.send(leader, {
    type: 'replica.prepare',
    term,
    prevIndex,
    prevTerm: log.entries.at(-1)?.term ?? log.offsetTerm,
    entries: [
      { term, command: { ...admit, intersection: withoutConflicts(first) } },
      { term, command: { kind: 'plan.adopt', plan } },
    ],
    commit: prevIndex + 2,
  });
  await runDespiteViolations(run, 500);
  const adopted = factsOfType(run, 'replica.committed').filter(
    ({ command }) => command.kind === 'plan.adopt' && command.plan.id === 'wrong',
  );
  expect(adopted.length).toBeGreaterThan(1);
  await runDespiteViolations(run, 90_000);
  expect(safetyViolations(run)).toEqual([]);
});

test('forged votes and acknowledgements can corrupt the log, but the lamps stay safe', async () => {
  const run = await startByzantineSimulation(26);
  const { city, impersonator } = run;
  await sendRepeatedly(run, 10_000, (k) => {
    const to = HONEST[k % 4] ?? 'n1';
    const term = termIn(city, to);
    for (const as of HONEST) {
      if (as === to || k > 30) continue;
      const { store } = beatOf(impersonator, as);
      const vote = { store, granted: true, lastTerm: 0, lastIndex: 0 };
      impersonator.send(as, { type: 'election.lean', term: term + 1, ...vote }, { to });
      impersonator.send(as, { type: 'election.vote', term, ...vote }, { to });
      const { log } = replicaOf(city, to);
      const index = log.offset + log.entries.length;
      impersonator.send(as, { type: 'replica.ack', term, store, index }, { to });
    }
  });
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(safetyViolations(run)).toEqual([]);
});
