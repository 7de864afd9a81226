/**
 * Tests each rule of the failure detector: φ accrual (Hayashibara et al., SRDS 2004), indirect
 * probes (SWIM, DSN 2002, section 3.1) and local health awareness (Lifeguard, DSN 2018).
 */
import { describe, expect, test } from 'vitest';
import { detectorMachine } from '../../../../machines/cluster/membership/detector.ts';
import { timeToPhiMs } from '../../../../machines/cluster/membership/phi-accrual.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { MachineRunner, only, receivedFrom, sent, typesOf } from '../../machine-runner.ts';

const timing = lan();
const { beatMs, heartbeatTimeoutMs, probeTimeoutMs } = timing;
const beat = (store: string) =>
  ({ type: 'detector.beat', term: 1, store, index: 0, commit: 0 }) as const;
const joined = (peer: string) =>
  ({
    type: 'membership.joined',
    peer,
    peerIncarnation: 1,
    store: peer,
    host: '10.0.0.1',
    port: 6000,
  }) as const;

/** Starts a node that monitors the given peers and has received regular heartbeats from them. */
const startMonitoring = (peers: readonly string[], beats = 10, lateMs = () => 0) => {
  const input = { id: 'n1', store: 's1', timing };
  const runner = new MachineRunner(detectorMachine, input, { nowMs: 10_000, lateMs });
  for (const peer of peers) runner.send(joined(peer));
  for (let k = 0; k < beats; k += 1) {
    runner.pass(beatMs);
    for (const peer of peers) runner.send(receivedFrom(peer, beat(peer)));
  }
  return runner;
};

type Detector = ReturnType<typeof startMonitoring>;

/**
 * Advances the clock while only the peers in `alive` send heartbeats. Returns the emitted events,
 * each with its time since the start of the call.
 */
const runWithHeartbeats = (runner: Detector, alive: readonly string[], ms: number) => {
  const from = runner.nowMs;
  const first = runner.emitted.length;
  for (let at = beatMs; at <= ms; at += beatMs) {
    runner.pass(beatMs);
    for (const peer of alive) runner.send(receivedFrom(peer, beat(peer)));
  }
  runner.pass(from + ms - runner.nowMs);
  return runner.emitted.slice(first).map(({ atMs, event }) => ({ ms: atMs - from, event }));
};

const timeOf = (timeline: { ms: number; event: Emitted }[], type: string, peer = 'n2') =>
  timeline.find(({ event }) => typesOf([event])[0] === type && addressee(event) === peer)?.ms;

const addressee = (event: Emitted) =>
  event.type === 'wire.send' ? event.to : 'peer' in event ? event.peer : undefined;

describe('an unresponsive peer', () => {
  const arrivals = { meanMs: beatMs + timing.acceptablePauseMs, deviationMs: 40 };
  const suspectedMs = timeToPhiMs(timing.suspicionPhi, arrivals);

  test('is suspected when φ reaches the threshold, and the event gives the reason (SRDS 2004)', () => {
    const timeline = runWithHeartbeats(startMonitoring(['n2']), [], 4000);
    expect(timeOf(timeline, 'detector.suspected')).toBeCloseTo(suspectedMs, 3);
    const events = timeline.map(({ event }) => event);
    expect(only(events, 'detector.suspected')).toMatchObject([
      { reason: expect.stringMatching(/no heartbeat for \d+ ms, expected every 320 ± 40 ms, φ 8/) },
    ]);
  });

  test('is marked as failed once, at most T_hb after its last message', () => {
    for (const lateMs of [0, 50, 99]) {
      const timeline = runWithHeartbeats(
        startMonitoring(['n2'], 10, () => lateMs),
        [],
        10_000,
      );
      const failed = timeline.filter(({ event }) => event.type === 'detector.failed');
      expect(failed).toHaveLength(1);
      expect(failed[0]?.ms).toBeLessThanOrEqual(heartbeatTimeoutMs);
      expect(failed[0]?.ms).toBeGreaterThan(heartbeatTimeoutMs * 0.9);
    }
  });

  test('is marked as failed within T_hb even if it never sent a heartbeat', () => {
    const timeline = runWithHeartbeats(startMonitoring(['n2'], 0), [], 10_000);
    expect(timeOf(timeline, 'detector.failed')).toBeLessThanOrEqual(heartbeatTimeoutMs);
  });

  test('is probed directly at T_hb / 2, then indirectly through three unsuspected peers (SWIM 3.1)', () => {
    const peers = ['n2', 'n3', 'n4', 'n5', 'n6'];
    const timeline = runWithHeartbeats(startMonitoring(peers), ['n3', 'n4', 'n5', 'n6'], 4000);
    expect(timeOf(timeline, 'detector.probe')).toBeLessThanOrEqual(heartbeatTimeoutMs / 2);
    for (const helper of ['n3', 'n4', 'n5']) {
      const askedMs = timeOf(timeline, 'detector.ask', helper);
      expect(askedMs).toBe(heartbeatTimeoutMs / 2 + probeTimeoutMs);
    }
    expect(timeOf(timeline, 'detector.ask', 'n6')).toBeUndefined();
    expect(timeOf(timeline, 'detector.failed')).toBeGreaterThan(
      heartbeatTimeoutMs / 2 + 2 * probeTimeoutMs - 1,
    );
    expect(timeline.filter(({ event }) => event.type === 'detector.failed')).toHaveLength(1);
  });

  test('is not used to relay an indirect probe of another unresponsive peer', () => {
    const timeline = runWithHeartbeats(startMonitoring(['n2', 'n3']), [], 4000);
    expect(timeOf(timeline, 'detector.ask', 'n3')).toBeUndefined();
  });

  test.each([
    ['it sends a heartbeat', receivedFrom('n2', beat('n2'))],
    ['it acknowledges a probe', receivedFrom('n2', { type: 'detector.alive' })],
    ['it sends a probe', receivedFrom('n2', { type: 'detector.probe' })],
    [
      'another peer relays an indirect ack',
      receivedFrom('n3', { type: 'detector.vouch', peer: 'n2', peerIncarnation: 1 }),
    ],
  ] as const)('is no longer suspected when %s, and its T_hb timeout restarts', (_, sign) => {
    const runner = startMonitoring(['n2', 'n3']);
    runWithHeartbeats(runner, ['n3'], 2800);
    expect(only(runner.send(sign), 'detector.cleared')).toEqual([
      { type: 'detector.cleared', peer: 'n2' },
    ]);
    const timeline = runWithHeartbeats(runner, ['n3'], 4000);
    const failedMs = timeOf(timeline, 'detector.failed') ?? 0;
    expect(failedMs).toBeGreaterThan(heartbeatTimeoutMs * 0.9);
    expect(failedMs).toBeLessThanOrEqual(heartbeatTimeoutMs);
  });

  test('stays suspected after a heartbeat or an indirect ack for an earlier incarnation', () => {
    const runner = startMonitoring(['n2', 'n3']);
    runWithHeartbeats(runner, ['n3'], 2800);
    const old = { type: 'detector.vouch', peer: 'n2', peerIncarnation: 0 } as const;
    expect(typesOf(runner.send(receivedFrom('n3', old)))).toEqual([]);
    expect(typesOf(runner.send(receivedFrom('n2', beat('n2'), 0)))).toEqual([]);
    expect(typesOf(runner.pass(200))).toContain('detector.failed');
  });

  test('is cleared by a heartbeat that reports a stalled store, and that report counts', () => {
    const runner = startMonitoring(['n2']);
    runner.pass(suspectedMs + 1);
    const emitted = runner.send(receivedFrom('n2', { ...beat('n2'), cannotWrite: true }));
    expect(typesOf(emitted)).toEqual(['detector.cleared', 'clock.wake', 'detector.storeChanged']);
  });

  test('is no longer monitored after it has left the view', () => {
    const runner = startMonitoring(['n2']);
    runner.send({ type: 'membership.left', peer: 'n2', how: 'goodbye', reason: '' });
    expect(runWithHeartbeats(runner, [], 10_000).filter(({ event }) => 'peer' in event)).toEqual(
      [],
    );
  });
});

describe('a new cluster configuration', () => {
  const changed = (heartbeatMs: number, everyMs = beatMs) => ({
    type: 'contract.changed' as const,
    timing: { ...timing, heartbeatTimeoutMs: heartbeatMs, beatMs: everyMs },
    former: [timing],
    changes: [],
  });

  test.each([2_000, 6_000])(
    'applies to a timeout that is already running: the peer fails after %d ms',
    (ms) => {
      const runner = startMonitoring(['n2', 'n3']);
      runWithHeartbeats(runner, ['n3'], beatMs * 4);
      runner.send(changed(ms));
      const timeline = runWithHeartbeats(runner, ['n3'], 8_000);
      const silentMs = (timeOf(timeline, 'detector.failed') ?? 0) + beatMs * 4;
      expect(silentMs).toBeGreaterThan(ms * 0.9);
      expect(silentMs).toBeLessThanOrEqual(ms);
    },
  );

  test('with a different heartbeat interval causes no suspicion of peers that have not switched yet', () => {
    for (const everyMs of [beatMs - 60, beatMs + 60]) {
      const runner = startMonitoring(['n2', 'n3']);
      runner.send(changed(heartbeatTimeoutMs, everyMs));
      const timeline = runWithHeartbeats(runner, ['n2', 'n3'], 5_000);
      expect(timeOf(timeline, 'detector.suspected')).toBeUndefined();
    }
  });
});

describe('a connection', () => {
  test('reset triggers a probe, but no suspicion', () => {
    const emitted = startMonitoring(['n2']).send({ type: 'wire.lost', peer: 'n2', why: 'reset' });
    expect(sent(emitted)).toEqual([{ to: 'n2', message: { type: 'detector.probe' } }]);
    expect(emitted).toHaveLength(1);
  });

  test('refusal marks the peer as failed immediately, because its process is not running', () => {
    const emitted = startMonitoring(['n2']).send({ type: 'wire.lost', peer: 'n2', why: 'refused' });
    expect(typesOf(emitted)).toEqual(['detector.suspected', 'detector.failed']);
    expect(only(emitted, 'detector.suspected')[0]?.phi).toBeGreaterThanOrEqual(0);
  });

  test.each(['unreachable', 'overflow'] as const)('loss with the cause %s has no effect', (why) =>
    expect(startMonitoring(['n2']).send({ type: 'wire.lost', peer: 'n2', why })).toEqual([]),
  );

  test('refusal by a node outside the view has no effect', () => {
    for (const peer of ['n9', '__proto__', 'constructor']) {
      expect(startMonitoring(['n2']).send({ type: 'wire.lost', peer, why: 'refused' })).toEqual([]);
    }
  });
});

describe('a node whose event loop stalled', () => {
  test('does not count the stall towards the suspicion of peers (Lifeguard)', () => {
    const runner = startMonitoring(['n2', 'n3']);
    runner.pass(200);
    runner.stall(10_000);
    const emitted = runner.pass(beatMs - 1);
    for (const peer of ['n2', 'n3']) runner.send(receivedFrom(peer, beat(peer)));
    emitted.push(...runWithHeartbeats(runner, ['n2', 'n3'], 5000).map(({ event }) => event));
    expect(emitted.filter(({ type }) => /suspected|failed/.test(type))).toEqual([]);
  });

  test('still marks a peer as failed after T_hb of its own running time without a message', () => {
    const runner = startMonitoring(['n2']);
    runner.pass(600);
    runner.stall(10_000);
    const timeline = runWithHeartbeats(runner, [], 4000);
    expect(timeOf(timeline, 'detector.failed')).toBeLessThanOrEqual(heartbeatTimeoutMs);
  });

  test.each([
    [450, 250],
    [450, 50],
    [2000, 100],
    [10_000, 300],
  ])(
    'for %i ms after every %i ms marks a silent peer as failed after T_hb of running time, and suspects no other',
    (stallMs, runMs) => {
      const runner = startMonitoring(['n2', 'n3']);
      const emitted: Emitted[] = [];
      for (let ranMs = 0; ranMs < heartbeatTimeoutMs; ranMs += runMs) {
        runner.stall(stallMs);
        // Timers fire before the heartbeats that have waited in the socket are read.
        emitted.push(...runner.pass(0), ...runner.send(receivedFrom('n3', beat('n3'))));
        emitted.push(...runner.pass(runMs));
      }
      expect(emitted.filter(({ type }) => /suspected|failed/.test(type))).toMatchObject([
        { type: 'detector.suspected', peer: 'n2' },
        { type: 'detector.failed', peer: 'n2' },
      ]);
    },
  );
});

describe('the relay of an indirect probe', () => {
  test('probes the target and forwards its acknowledgement (SWIM 3.1)', () => {
    const runner = startMonitoring(['n2', 'n3']);
    const asked = runner.send(receivedFrom('n3', { type: 'detector.ask', peer: 'n2' }));
    const probe = { type: 'detector.probe', for: 'n3' } as const;
    expect(sent(asked)).toEqual([{ to: 'n2', message: probe }]);
    const vouch = { type: 'detector.vouch', peer: 'n2', peerIncarnation: 1 };
    expect(sent(runner.send(receivedFrom('n2', { type: 'detector.alive', for: 'n3' })))).toEqual([
      { to: 'n3', message: vouch },
    ]);
  });

  test('does not probe nodes outside the view', () => {
    const ask = receivedFrom('n2', { type: 'detector.ask', peer: 'n9' } as const);
    expect(startMonitoring(['n2']).send(ask)).toEqual([]);
  });

  test('receives an acknowledgement from the target that identifies the original requester', () => {
    const probe = receivedFrom('n2', { type: 'detector.probe', for: 'n3' } as const);
    expect(sent(startMonitoring(['n2']).send(probe))).toEqual([
      { to: 'n2', message: { type: 'detector.alive', for: 'n3', index: 0 } },
    ]);
  });
});

describe('a node’s own heartbeats', () => {
  const beats = (emitted: readonly Emitted[]) =>
    sent(emitted).filter(
      (one): one is { to: string; message: Only<Message, 'detector.beat'> } =>
        one.message.type === 'detector.beat',
    );

  test('start when it joins a cluster, are multicast every beatMs, and end when it stops', () => {
    const runner = startMonitoring([]);
    expect(runner.pass(5000)).toEqual([]);
    expect(beats(runner.send({ type: 'genesis.formed', group: 'g' }))).toHaveLength(1);
    const emitted = beats(runner.pass(beatMs * 10));
    expect(emitted).toHaveLength(10);
    expect(emitted[0]?.to).toBe(ALL);
    runner.send({ type: 'node.stopping' });
    expect(runner.pass(5000)).toEqual([]);
  });

  test('contain the term, the leader and the log position', () => {
    const runner = startMonitoring([]);
    runner.send({ type: 'genesis.formed', group: 'g' });
    runner.send({ type: 'election.elected', leader: 'n2', term: 4 });
    runner.send({ type: 'replica.appended', index: 9, term: 4, matched: 8, commit: 7 });
    const [{ message } = { message: undefined }] = beats(runner.pass(beatMs));
    expect(message).toEqual({ ...beat('s1'), term: 4, leader: 'n2', index: 8, commit: 7 });
  });

  test('are sent immediately when it wins an election, so that other candidates stop waiting', () => {
    const runner = startMonitoring([]);
    runner.send({ type: 'genesis.formed', group: 'g' });
    runner.pass(10);
    expect(beats(runner.send({ type: 'election.elected', leader: 'n1', term: 4 }))).toMatchObject([
      { message: { leader: 'n1', term: 4 } },
    ]);
    expect(runner.send({ type: 'election.elected', leader: 'n2', term: 5 })).toEqual([]);
  });
});
