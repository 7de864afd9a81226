/**
 * Tests a node with a valid key that sends false terms, log indices, leadership claims and
 * snapshots under its own id. docs/operate/security.md states the mitigation for each attack, and these
 * tests verify it with complete nodes. Conflicting greens are never shown, and the cluster
 * converges once the messages stop.
 */
import { expect, test } from 'vitest';
import { TERM_STEP_MAX } from '../../../actors/wire/counter-bound.ts';
import {
  CHUNK_CHARS_MAX,
  SNAPSHOT_CHARS_MAX,
} from '../../../protocol/cluster/consensus-messages.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import {
  type ByzantineSimulation,
  beatOf,
  convergenceMsAfter,
  factsOfType,
  HONEST,
  IMPERSONATED,
  latestTerm,
  leaderIn,
  replicaOf,
  safetyViolations,
  sendRepeatedly,
  startByzantineSimulation,
  termIn,
} from './byzantine-simulation.ts';

const FAR = 2 ** 40;

/**
 * Asserts that the attack had no effect: the leader and the term are unchanged, and the cluster
 * makes progress.
 */
const expectUndisturbed = async (
  run: ByzantineSimulation,
  leader: string | undefined,
  term: number,
) => {
  expect(factsOfType(run, 'election.lost')).toEqual([]);
  expect([leaderOf(run.city), latestTerm(run.city)]).toEqual([leader, term]);
  expect(findConvergenceProblem(run.city)).toBeUndefined();
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(run.violated).toEqual([]);
};

test('terms that jump by 2^40 are ignored, and the leader keeps its term', async () => {
  const run = await startByzantineSimulation(11);
  const { city, impersonator } = run;
  const [leader, term] = [leaderOf(city), latestTerm(city)];
  const far = term + FAR;
  const end = { lastTerm: term, lastIndex: 1 };
  await sendRepeatedly(run, 5_000, () => {
    impersonator.send(IMPERSONATED, {
      ...beatOf(impersonator, IMPERSONATED),
      term: far,
      leader: IMPERSONATED,
    });
    impersonator.send(IMPERSONATED, { type: 'election.claim', term: far, transfer: true, ...end });
    const prepare = { prevIndex: 0, prevTerm: 0, entries: [], commit: 0 };
    impersonator.send(IMPERSONATED, { type: 'replica.prepare', term: far, ...prepare });
    const vote = { store: 's', granted: false, ...end };
    for (const to of HONEST)
      impersonator.send(IMPERSONATED, { type: 'election.vote', term: far, ...vote }, { to });
  });
  // Each node logs the rejection of the forged messages once per second.
  const rejections = run.rejections.filter((reason) => reason.includes('more than 65536 ahead'));
  expect(rejections.length).toBeGreaterThan(4);
  expect(rejections.length).toBeLessThanOrEqual(6 * HONEST.length);
  await expectUndisturbed(run, leader, term);
});

test('an attacker can raise the term by at most one maximum step per second, even across a restart', async () => {
  const run = await startByzantineSimulation(12);
  const { city, impersonator } = run;
  const sinceMs = city.now();
  const climb = () => {
    const term = latestTerm(city) + TERM_STEP_MAX - 500;
    const claim = { term, transfer: true, lastTerm: term, lastIndex: 1_000_000 };
    for (let k = 0; k < 5; k += 1)
      impersonator.send(IMPERSONATED, { type: 'election.claim', ...claim });
  };
  const bound = () => (2 + (city.now() - sinceMs) / 1_000) * TERM_STEP_MAX;
  await sendRepeatedly(run, 5_000, climb);
  expect(latestTerm(city)).toBeLessThan(bound());
  const before = termIn(city, 'n2');
  city.kill('n2');
  city.restart('n2');
  await sendRepeatedly(run, 5_000, climb);
  expect(latestTerm(city)).toBeGreaterThan(3 * TERM_STEP_MAX);
  expect(latestTerm(city)).toBeLessThan(bound());
  // The restarted node resumes from its persisted term, and raises it towards the other nodes' term
  // by at most `TERM_STEP_MAX` per second.
  expect(termIn(city, 'n2')).toBeGreaterThanOrEqual(before);
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(latestTerm(city)).toBeLessThan(bound());
  expect(run.violated).toEqual([]);
});

test('log entries with a later term than their message are ignored', async () => {
  const run = await startByzantineSimulation(13);
  const { city, impersonator } = run;
  const [leader, term] = [leaderOf(city), latestTerm(city)];
  const last = () => replicaOf(city, 'n1').log;
  const open = { kind: 'term.open' as const, leader: IMPERSONATED };
  await sendRepeatedly(run, 2_000, () => {
    const { offset, offsetTerm, entries } = last();
    const end = {
      prevIndex: offset + entries.length,
      prevTerm: entries.at(-1)?.term ?? offsetTerm,
    };
    const prepare = { ...end, entries: [{ term: FAR, command: open }], commit: 0 };
    impersonator.send(leaderIn(city), { type: 'replica.prepare', term, ...prepare });
    impersonator.send(IMPERSONATED, {
      type: 'election.poll',
      term: term + 1,
      lastTerm: FAR,
      lastIndex: 1,
    });
  });
  await expectUndisturbed(run, leader, term);
});

test('log indices that no node has reached are ignored, regardless of the sender', async () => {
  const run = await startByzantineSimulation(14);
  const { city, impersonator } = run;
  const [leader = 'n1', term] = [leaderOf(city), latestTerm(city)];
  await sendRepeatedly(run, 5_000, () => {
    const { store } = beatOf(impersonator, IMPERSONATED);
    const far = { index: FAR, commit: FAR };
    impersonator.send(IMPERSONATED, { ...beatOf(impersonator, IMPERSONATED), ...far });
    const prepare = { prevIndex: FAR, prevTerm: term, entries: [], commit: FAR };
    for (const as of [IMPERSONATED, leader])
      impersonator.send(as, { type: 'replica.prepare', term, ...prepare });
    for (const to of HONEST) {
      impersonator.send(IMPERSONATED, { type: 'replica.ack', term, store, index: FAR }, { to });
      impersonator.send(IMPERSONATED, { type: 'replica.nack', term, index: FAR }, { to });
      impersonator.send(
        IMPERSONATED,
        { type: 'replica.fetch', term, index: FAR, offset: FAR },
        { to },
      );
    }
  });
  for (const id of HONEST) expect(replicaOf(city, id).commit).toBeLessThan(1_000);
  await expectUndisturbed(run, leader, term);
});

test('nodes do not follow a second leader in the same term', async () => {
  const run = await startByzantineSimulation(15);
  const { city, impersonator } = run;
  const [leader, term] = [leaderOf(city), latestTerm(city)];
  await sendRepeatedly(run, 5_000, () => {
    impersonator.send(IMPERSONATED, {
      ...beatOf(impersonator, IMPERSONATED),
      term,
      leader: IMPERSONATED,
    });
    const prepare = { prevIndex: 0, prevTerm: 0, entries: [], commit: 0 };
    impersonator.send(IMPERSONATED, { type: 'replica.prepare', term, ...prepare });
  });
  await expectUndisturbed(run, leader, term);
});

test('a snapshot is accepted only from the leader, and only if it is not far ahead', async () => {
  const run = await startByzantineSimulation(16);
  const { city, impersonator } = run;
  const [leader = 'n1', term] = [leaderOf(city), latestTerm(city)];
  const data = JSON.stringify({ ...replicaOf(city, 'n1').state, members: [] });
  const whole = { term, indexTerm: term, offset: 0, total: data.length, data };
  await sendRepeatedly(run, 3_000, () => {
    for (const to of HONEST) {
      const near = replicaOf(city, to).commit + 1;
      impersonator.send(IMPERSONATED, { type: 'replica.chunk', ...whole, index: near }, { to });
      impersonator.send(leader, { type: 'replica.chunk', ...whole, index: FAR }, { to });
    }
  });
  expect(replicaOf(city, 'n2').state.members).toHaveLength(5);
  await expectUndisturbed(run, leader, term);
});

test('never-ending snapshots use no more memory than the largest valid snapshot, and are abandoned', async () => {
  const run = await startByzantineSimulation(17);
  const { city, impersonator } = run;
  const [leader = 'n1', term] = [leaderOf(city), latestTerm(city)];
  const data = 'x'.repeat(CHUNK_CHARS_MAX);
  const followers = HONEST.filter((id) => id !== leader);
  let most = 0;
  const sampleSize = () => {
    for (const to of followers) most = Math.max(most, replicaOf(city, to).fetched.text.length);
  };
  await sendRepeatedly(run, 3_000, (k) => {
    for (const to of followers) {
      const index = replicaOf(city, to).commit + 1 + (k % 3);
      const part = { offset: 0, total: SNAPSHOT_CHARS_MAX, data };
      impersonator.send(
        leader,
        { type: 'replica.chunk', term, index, indexTerm: term, ...part },
        { to },
      );
    }
    for (let ms = 1; ms < 10; ms += 1) city.at(city.now() + ms, sampleSize);
  });
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThanOrEqual(2 * CHUNK_CHARS_MAX);
  expect(await convergenceMsAfter(run)).toBeDefined();
  for (const id of city.ids) expect(replicaOf(city, id).fetched.text).toBe('');
  expect(safetyViolations(run)).toEqual([]);
});

test('continuous vote requests can prevent a stable leader only while the attack lasts', async () => {
  const run = await startByzantineSimulation(18);
  const { city, impersonator } = run;
  const [term, sinceMs] = [latestTerm(city), city.now()];
  await sendRepeatedly(run, 5_000, () => {
    for (let k = 1; k <= 20; k += 1) {
      const claim = { term: latestTerm(city) + k, transfer: k % 2 === 0, lastTerm: term };
      impersonator.send(IMPERSONATED, { type: 'election.claim', ...claim, lastIndex: 1_000_000 });
    }
  });
  expect(latestTerm(city)).toBeLessThan(term + (city.now() - sinceMs) * 20);
  expect(await convergenceMsAfter(run)).toBeDefined();
  expect(run.violated).toEqual([]);
});
