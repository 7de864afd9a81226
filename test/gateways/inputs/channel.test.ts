/** Tests debouncing, diagnostics, MQTT semantics and sensor frames, in virtual time. */
import { describe, expect, test } from 'vitest';
import { FrameBuilder } from '../../../gateways/inputs/frame-builder.ts';
import { Channel, RECOVERY_MS } from '../../../gateways/inputs/sources/channel.ts';
import { MqttChannels } from '../../../gateways/inputs/sources/mqtt-channels.ts';
import { offline } from '../../../gateways/inputs/sources/source.ts';
import type { MqttAddress } from '../../../gateways/inputs/wiring/wiring.ts';
import { sensorFrameSchema } from '../../../protocol/cabinet/sensor-readings.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { createChannel, readTable } from './fixtures.ts';

const loop = { kind: 'loop', lane: 'S_0', file: 'a' };
const preempt = { kind: 'preempt', group: 'north' };

/** Samples a channel every 25 ms, one digit a sample. */
const play = (channel: Channel, samples: string, fromMs = 0) => {
  for (const [k, digit] of [...samples].entries()) channel.sample(Number(digit), fromMs + k * 25);
};
const hold = (channel: Channel, value: number, fromS: number, untilS: number) => {
  for (let atMs = fromS * 1000; atMs < untilS * 1000; atMs += 250) channel.sample(value, atMs);
};

describe('a channel', () => {
  test.each([
    [{}, '0011110000', ['1@50', '0@150']],
    [{}, '0010001110111000', ['1@150', '0@325']],
    [{ invert: true }, '1100011', ['1@50', '0@125']],
    [{ debounceMs: 0 }, '00100', ['1@50', '0@75']],
    [{ debounceMs: 49 }, '0011001110000', ['1@150', '0@225']],
  ])('with %j turns the samples %s into the edges %j', (options, samples, expected) => {
    const { channel, edges } = createChannel({ ...loop, ...options });
    play(channel, samples);
    expect(edges).toEqual(expected);
  });

  test('keeps a pulse of which it has only one sample, if the next one was late', () => {
    const { channel, edges } = createChannel(loop);
    play(channel, '001');
    play(channel, '00', 200);
    expect(edges).toEqual(['1@50', '0@200']);
  });

  test('fails while it chatters, ignores the chatter, and recovers', () => {
    const { channel, edges } = createChannel(loop);
    play(channel, '0011'.repeat(100));
    expect(channel.failureAt(10_000)?.fault).toBe('erraticCounts');
    expect(edges.length).toBeLessThan(32);
    hold(channel, 0, 10, 17);
    expect(channel.failureAt(17_000)).toBeUndefined();
  });

  test('reports a failure for a while after it has ended, but already passes edges', () => {
    const { channel, edges } = createChannel(loop);
    channel.fail(offline('gone'), 0);
    play(channel, '0011', 1000);
    expect(edges).toEqual(['1@1050']);
    expect(channel.failureAt(999 + RECOVERY_MS)?.reason).toBe('gone');
    expect(channel.failureAt(1000 + RECOVERY_MS)).toBeUndefined();
  });
});

describe('a preemption contact', () => {
  test('is ignored after 120 s until it has been seen off, even across an outage', () => {
    const { channel, edges } = createChannel({ ...preempt, file: 'a', debounceMs: 0 });
    hold(channel, 1, 0, 130);
    expect(channel.failureAt(130_000)?.fault).toBe('maxPresence');
    channel.fail(offline('gone'), 130_000);
    channel.assumeOff(135_000);
    hold(channel, 1, 140, 150);
    expect(edges).toEqual(['1@0', '0@120000']);
    hold(channel, 0, 150, 151);
    hold(channel, 1, 151, 160);
    expect(edges.slice(2)).toEqual(['1@151000']);
    expect(channel.failureAt(160_000)).toBeUndefined();
  });

  test('does not get a new maximum presence from a source that keeps failing', () => {
    const { channel } = createChannel({ ...preempt, file: 'a' });
    hold(channel, 1, 0, 100);
    channel.fail(offline('gone'), 100_000);
    hold(channel, 1, 101, 125);
    expect(channel.failureAt(125_000)?.fault).toBe('maxPresence');
  });
});

describe('an MQTT channel', () => {
  const zone = { kind: 'zone', lane: 'S_0', farM: 50 };
  const connect = (entry: object, source: object = {}) => {
    const sources = { hub: { url: 'mqtt://127.0.0.1', ...source } };
    const { channel, edges } = createChannel<MqttAddress>(
      { source: 'hub', topic: 't', ...entry },
      sources,
    );
    const channels = new MqttChannels(channel.wiring.address.source, [channel], 0);
    const send = (topic: string, text: string, atMs: number, isRetained = false) =>
      channels.receive({ topic, payload: Buffer.from(text), isRetained }, atMs);
    const failureAt = (atMs: number) => {
      channels.poll(atMs);
      return channel.failureAt(atMs)?.reason;
    };
    return { channel, channels, edges, send, failureAt };
  };

  test.each([
    [{ kind: 'button', group: 'east' }, 'ON'],
    [preempt, 'ON'],
    [{ ...preempt, invert: true }, 'OFF'],
  ])('%j ignores a retained %s, but not a live one', (entry, text) => {
    const { edges, send, failureAt } = connect(entry);
    send('t', text, 0, true);
    expect(failureAt(1000)).toBeUndefined();
    send('t', text, 2000);
    expect(edges).toEqual(['1@2000']);
  });

  test('keeps a press whose two messages arrive at the same time', () => {
    const { edges, send } = connect({ kind: 'button', group: 'east' });
    for (const text of ['on', ' Off\n']) send('t', text, 100);
    expect(edges).toEqual(['1@100', '0@100']);
  });

  test('is failed, not empty, until its first count arrives', () => {
    expect(connect(zone).failureAt(10_000)).toBe('no value has arrived yet');
  });

  test.each(['', '-1', '1.5', '1000', 'ON', '{"count":1}', '\u001b[2J'])(
    'fails on the count %j',
    (text) => {
      const { send, failureAt } = connect(zone);
      send('t', '2', 0);
      send('t', text, 100);
      expect(failureAt(60_000)).toMatch(/^malformed value "[ -~]*"/);
    },
  );

  test('without a heartbeat fails after its no-activity time, and acts on the next message', () => {
    const { edges, send, failureAt } = connect(preempt);
    send('t', 'OFF', 1000);
    expect(failureAt(301_000)).toBeUndefined();
    expect(failureAt(301_001)).toBe('no activity for 300 s');
    send('t', 'ON', 400_000);
    expect(edges).toEqual(['1@400000']);
  });

  test('with a heartbeat trusts a retained count only while live heartbeats arrive', () => {
    const { channel, send, failureAt } = connect(zone, { heartbeatTopic: 'beat' });
    send('t', '2', 0, true);
    send('beat', '', 0, true);
    expect(failureAt(1000)).toBeDefined();
    send('beat', '', 2000);
    expect([failureAt(5000), channel.value]).toEqual([undefined, 2]);
    expect(failureAt(5001)).toBe('no heartbeat for 3 s');
  });

  test('for a button is failed until its device has given a sign of life', () => {
    expect(connect({ kind: 'button', group: 'east' }).failureAt(20)).toBe('no message on t');
  });

  test('fails with its own topic, and not with another', () => {
    const { channels, send, failureAt } = connect(zone);
    const failure = { fault: 'erraticCounts', reason: 'flooding' } as const;
    send('t', '1', 0);
    channels.failTopic('other', failure, 2000);
    expect(failureAt(20)).toBeUndefined();
    channels.failTopic('t', failure, 2000);
    expect([40, 2000, 5000].map(failureAt)).toEqual(['flooding', 'flooding', undefined]);
  });

  describe('of Frigate', () => {
    const statusOf = (camera: string) => `frigate/${camera}/status/detect`;
    const own = { availabilityTopic: statusOf('east') };
    const start = (entry: object) => {
      const server = {
        availabilityTopic: 'frigate/available',
        heartbeatTopic: 'frigate/stats',
        heartbeatTimeoutS: 70,
      };
      const connection = connect({ ...zone, topic: 'frigate/queue/all', ...entry }, server);
      connection.send('frigate/available', 'online', 0, true);
      connection.send('frigate/queue/all', '0', 0);
      return connection;
    };

    test('is failed until its camera reports, but need not wait for the first heartbeat', () => {
      const { send, failureAt } = start(own);
      expect(failureAt(20)).toBe(`no message on ${statusOf('east')}`);
      send(statusOf('east'), 'online', 30);
      expect([40, 70_001].map(failureAt)).toEqual([undefined, 'no heartbeat for 70 s']);
    });

    test.each([
      [own, statusOf('east'), true],
      [own, 'frigate/available', true],
      [own, statusOf('west'), false],
      [{}, statusOf('west'), true],
    ])('with %j fails if %s is offline: %s', (entry, topic, isFailed) => {
      const { send, failureAt } = start(entry);
      send(statusOf('east'), 'online', 0);
      expect(failureAt(20)).toBeUndefined();
      send(topic, 'offline', 30);
      expect(failureAt(40)?.split(';')[0]).toBe(isFailed ? `${topic} reports offline` : undefined);
    });
  });

  test('forgets its count when the device goes offline', () => {
    const { send, failureAt } = connect(zone, { availabilityTopic: 'up' });
    send('up', 'online', 0, true);
    send('t', '0', 0);
    expect(failureAt(100)).toBeUndefined();
    send('up', 'offline', 200);
    expect(failureAt(225)).toBe('up reports offline');
    send('up', 'online', 300);
    expect(failureAt(10_000)).toBe('no value has arrived yet');
  });
});

describe('a sensor frame', () => {
  const contacts = { isWaiting: () => true, failure: () => undefined };
  const setUp = (...entries: object[]) => {
    const wiring = readTable(entries);
    const channels = wiring.channels.map((one) => {
      const channel: Channel = new Channel(one, 0, (edge) => frames.addEdge(channel, edge));
      return channel;
    });
    const frames = new FrameBuilder(channels, wiring.undetected, 0);
    const build = (atMs: number) => {
      const frame = frames.build(contacts, atMs);
      expect(schemaCheck(sensorFrameSchema).errors(frame)).toEqual([]);
      return frame;
    };
    return { channels: channels as [Channel, Channel], build };
  };

  test('has the count, occupancy, gap and edges of a loop', () => {
    const { channels, build } = setUp(loop);
    play(channels[0], `${'0'.repeat(8)}${'1'.repeat(8)}${'0'.repeat(16)}${'1'.repeat(8)}`);
    expect(build(1000)).toMatchObject({
      readings: [{ loop: 'stopLine S_0', groups: ['south'], passed: 1, occupancy: 0.4, gapS: 0 }],
      edges: [0.8, 0.6, 0.2].map((agoS, k) => ({ agoS, isOn: k !== 1 })),
      undetected: ['north', 'left'],
    });
    play(channels[0], '00', 1300);
    expect(build(2000).readings).toMatchObject([{ passed: 1, occupancy: 0.3, gapS: 0.7 }]);
  });

  test('has the queue of a zone: its vehicles that do not move, or else those that stay', () => {
    const { channels, build } = setUp({ kind: 'zone', lane: 'S_0', farM: 50, file: 'a' });
    channels[0].sample(1, 0);
    build(1000);
    channels[0].sample(4, 1500);
    expect(build(2000).readings).toMatchObject([{ vehicles: 4, queue: 1 }]);
    channels[0].moving = 1;
    expect(build(3000).readings).toMatchObject([{ vehicles: 4, queue: 3 }]);
  });

  test('has no reading of a failed loop', () => {
    const { channels, build } = setUp(loop);
    play(channels[0], '111');
    channels[0].fail(offline('gone'), 500);
    const failed = [{ sensor: 'stopLine S_0', lanes: ['S_0'], groups: ['south'] }];
    expect(build(1000)).toMatchObject({ readings: [], failed });
  });

  test('reports a crossing as failed if one of its buttons has failed', () => {
    const { channels, build } = setUp(
      ...['a', 'b'].map((file) => ({ kind: 'button', group: 'east', file })),
    );
    for (const channel of channels) play(channel, '00');
    expect(build(1000).people).toEqual([{ group: 'east', waiting: 1 }]);
    channels[1].fail(offline('gone'), 1500);
    expect(build(2000)).toMatchObject({ people: [], failed: [{ sensor: 'people east' }] });
  });
});
