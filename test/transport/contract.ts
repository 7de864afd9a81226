/**
 * Contract tests for every transport. The real and the simulated network pass the same tests, so
 * that simulation results also hold on a real network.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { AssertionError } from '../../protocol/assert.ts';
import {
  DATAGRAM_BYTES_MAX,
  FRAME_BYTES_MAX,
  type Port,
  type Transport,
} from '../../transport/transport.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';

/** An isolated network for one test. */
export interface Network {
  /** Returns a transport for a new node on this network. */
  join(): Transport;
}

interface Node {
  readonly recorder: RecordingHandlers;
  readonly port: Port;
}

export const transportContract = (name: string, networkOf: () => Network) => {
  describe(`transport contract for ${name}:`, () => {
    const opened: Port[] = [];
    afterEach(async () => {
      await Promise.all(opened.splice(0).map((port) => port.close()));
    });

    const open = async (network: Network): Promise<Node> => {
      const recorder = new RecordingHandlers();
      const port = await network.join().open(recorder);
      opened.push(port);
      return { recorder, port };
    };
    const nodes = async (count: number): Promise<Node[]> => {
      const network = networkOf();
      return Promise.all(Array.from({ length: count }, () => open(network)));
    };
    /** Opens two nodes on a new network. */
    const pair = async () => {
      const [one, other] = await nodes(2);
      return { one: one!, other: other! };
    };

    test('a broadcast reaches every open port', async () => {
      const all = await nodes(4);
      all[0]!.port.sendAll(bytesOf('to all'));
      await Promise.all(all.slice(1).map(({ recorder }) => recorder.untilReceived('to all')));
      const { host } = all[0]!.port.address;
      for (const { recorder } of all.slice(1)) {
        expect(recorder.all).toEqual([{ text: 'to all', via: 'all', host }]);
      }
    });

    test('unicast messages reach only their recipient, in order', async () => {
      const [sender, receiver, other] = await nodes(3);
      const messages = Array.from({ length: 200 }, (_, index) => `word ${index}`);
      for (const content of messages)
        sender!.port.sendOne(receiver!.port.address, bytesOf(content));
      await receiver!.recorder.untilReceived('word 199');
      expect(receiver!.recorder.texts).toEqual(messages);
      expect(receiver!.recorder.all[0]).toMatchObject({
        via: 'one',
        host: sender!.port.address.host,
      });
      sender!.port.sendOne(other!.port.address, bytesOf('end'));
      await other!.recorder.untilReceived('end');
      expect(other!.recorder.texts).toEqual(['end']);
    });

    test('two nodes that send to each other simultaneously both receive the message', async () => {
      const { one, other } = await pair();
      one.port.sendOne(other.port.address, bytesOf('from one'));
      other.port.sendOne(one.port.address, bytesOf('from the other'));
      await Promise.all([
        other.recorder.untilReceived('from one'),
        one.recorder.untilReceived('from the other'),
      ]);
    });

    test('a node can send to itself', async () => {
      const [node] = await nodes(1);
      node!.port.sendOne(node!.port.address, bytesOf('self'));
      await node!.recorder.untilReceived('self');
    });

    test('a datagram and a frame of the maximum size arrive intact', async () => {
      const { one, other } = await pair();
      const datagram = 'd'.repeat(DATAGRAM_BYTES_MAX);
      const frame = 'f'.repeat(FRAME_BYTES_MAX);
      one.port.sendAll(bytesOf(datagram));
      one.port.sendOne(other.port.address, bytesOf(frame));
      one.port.sendOne(other.port.address, bytesOf('after'));
      await other.recorder.untilReceived(datagram);
      await other.recorder.untilReceived('after');
      expect(other.recorder.texts.filter((text) => text !== datagram)).toEqual([frame, 'after']);
    });

    test('sending an oversized message or a frame with a newline fails an assertion', async () => {
      const { one, other } = await pair();
      const { address } = other.port;
      const datagram = new Uint8Array(DATAGRAM_BYTES_MAX + 1);
      const frame = new Uint8Array(FRAME_BYTES_MAX + 1);
      expect(() => one.port.sendAll(datagram)).toThrow(AssertionError);
      expect(() => one.port.sendOne(address, frame)).toThrow(AssertionError);
      expect(() => one.port.sendOne(address, bytesOf('a\nb'))).toThrow(AssertionError);
    });

    test('no handler is called synchronously during a send', async () => {
      const { one, other } = await pair();
      one.port.sendAll(bytesOf('all'));
      one.port.sendOne(one.port.address, bytesOf('self'));
      one.port.sendOne(other.port.address, bytesOf('one'));
      one.port.sendOne({ host: 'not an address', port: -1 }, bytesOf('nowhere'));
      expect([...one.recorder.all, ...one.recorder.losses, ...other.recorder.all]).toEqual([]);
      await one.recorder.untilReceived('self');
    });

    test('a closed port receives nothing and reports nothing', async () => {
      const [sender, closed, witness] = await nodes(3);
      sender!.port.sendOne(closed!.port.address, bytesOf('before'));
      await closed!.recorder.untilReceived('before');
      closed!.port.sendOne({ host: sender!.port.address.host, port: 1 }, bytesOf('refused'));
      await closed!.port.close();
      sender!.port.sendOne(closed!.port.address, bytesOf('after'));
      sender!.port.sendAll(bytesOf('all'));
      await witness!.recorder.untilReceived('all');
      await sender!.recorder.untilLost(closed!.port.address, 'reset');
      expect(closed!.recorder.texts).toEqual(['before']);
      expect(closed!.recorder.losses).toEqual([]);
    });

    test('a closed port sends nothing, and closing is idempotent', async () => {
      const [closed, witness, sender] = await nodes(3);
      await closed!.port.close();
      await closed!.port.close();
      closed!.port.sendAll(bytesOf('from a closed port'));
      closed!.port.sendOne(witness!.port.address, bytesOf('from a closed port'));
      sender!.port.sendAll(bytesOf('fence'));
      await witness!.recorder.untilReceived('fence');
      expect(witness!.recorder.texts).toEqual(['fence']);
    });

    test('close flushes queued messages', async () => {
      const { one, other } = await pair();
      const frames = Array.from({ length: 8 }, (_, index) => `${index}`.repeat(100_000));
      for (const frame of frames) one.port.sendOne(other.port.address, bytesOf(frame));
      one.port.sendAll(bytesOf('goodbye'));
      await one.port.close();
      await other.recorder.untilReceived(frames[7]!);
      await other.recorder.untilReceived('goodbye');
      expect(other.recorder.texts.filter((text) => text !== 'goodbye')).toEqual(frames);
    });

    test('a peer that closes is reported as reset, even to an idle node', async () => {
      const { one, other } = await pair();
      one.port.sendOne(other.port.address, bytesOf('hello'));
      await other.recorder.untilReceived('hello');
      await other.port.close();
      await one.recorder.untilLost(other.port.address, 'reset');
      expect(one.recorder.losses).toHaveLength(1);
    });

    test('an address without a listener is reported once as refused', async () => {
      const { one, other } = await pair();
      await other.port.close();
      for (const content of ['a', 'b', 'c']) one.port.sendOne(other.port.address, bytesOf(content));
      await one.recorder.untilLost(other.port.address, 'refused');
      expect(one.recorder.losses).toHaveLength(1);
    });

    test('after a lost connection, the next send reconnects', async () => {
      const network = networkOf();
      const [one, other] = [await open(network), await open(network)];
      const gone = await open(network);
      await gone.port.close();
      one.port.sendOne(gone.port.address, bytesOf('a'));
      await one.recorder.untilLost(gone.port.address, 'refused');
      one.port.sendOne(gone.port.address, bytesOf('b'));
      await one.recorder.until('a second refusal', () => one.recorder.losses.length === 2);
      one.port.sendOne(other.port.address, bytesOf('still works'));
      await other.recorder.untilReceived('still works');
    });

    test('a queue that grows too long is dropped and reported as overflow', async () => {
      const { one, other } = await pair();
      const frame = new Uint8Array(FRAME_BYTES_MAX).fill(0x20);
      for (let count = 0; count < 40; count += 1) one.port.sendOne(other.port.address, frame);
      await one.recorder.untilLost(other.port.address, 'overflow');
      expect(one.recorder.losses).toHaveLength(1);
    });

    test('droppable messages use at most half of a queue and never cause an overflow', async () => {
      const { one, other } = await pair();
      const frame = (content: string) => bytesOf(content.padEnd(FRAME_BYTES_MAX / 2, ' '));
      for (let k = 0; k < 200; k += 1)
        one.port.sendOne(other.port.address, frame(`chat ${k}`), true);
      for (let k = 0; k < 20; k += 1) one.port.sendOne(other.port.address, frame(`vote ${k}`));
      one.port.sendOne(other.port.address, bytesOf('the last vote'));
      await other.recorder.untilReceived('the last vote');
      const messages = other.recorder.texts.map((text) => text.trim());
      expect(messages.filter((content) => content.startsWith('vote'))).toHaveLength(20);
      const chats = messages.filter((content) => content.startsWith('chat'));
      expect(chats.length).toBeGreaterThan(20);
      expect(chats.length).toBeLessThan(40);
      expect(one.recorder.losses).toEqual([]);
    });
  });
};
