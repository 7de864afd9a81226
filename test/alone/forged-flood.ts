/**
 * Floods real nodes that have keys of their own with the invalid datagrams that cost most: each needs
 * a signature check, or provokes an introduction. The leader must stay, and the lamps must cycle.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { encode } from '../../protocol/cluster/codec.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createKeyFile } from '../../runtime/keys/key-file.ts';
import { SampleKeys } from '../../tools/sample-keys.ts';
import { encodeHello } from '../../transport/seed-peers/peer-hello.ts';
import type { crossroads } from '../e2e/crossroads.ts';
import { startDistrict } from '../e2e/district.ts';
import { Sandbox } from '../e2e/processes.ts';

const DATAGRAMS_PER_S = 2_000;
/** The flood lasts until every intersection has begun a green, within these limits. */
const FLOOD_MS_MIN = 8_000;
const FLOOD_MS_MAX = 30_000;
const HOST = '127.0.0.1';

/** Returns functions that each build the k-th datagram of one kind. No two datagrams are equal. */
const createForgers = (keys: SampleKeys, leader: string, from: string) => {
  const [board, unknown] = [keys.keyring(leader), keys.keyring('n9')];
  const claim = encode(
    { type: 'election.claim', term: 2 ** 40, transfer: true, lastTerm: 2 ** 39, lastIndex: 9 },
    { id: leader, group: 'g', incarnation: Date.now(), counter: 7_777_777, timestamp: 1 },
  );
  const hello = encodeHello({ from, token: '7777777', echo: '', checksum: '' }, board);
  const vary = (bytes: Uint8Array) => (k: number) =>
    Buffer.from(bytes)
      .toString()
      .replace('7777777', `${1_000_000 + k}`);
  const [, introduction = ''] = keys.keyring('7777777').introductions(true).map(String);
  const [head, payload = '', signature] = introduction.split('.');
  const varyGrant = vary(Buffer.from(payload, 'base64url'));
  return {
    signature: vary(board.seal(claim, 'node')),
    unknownKey: vary(unknown.seal(claim, 'node')),
    introduction: (k: number) =>
      [head, Buffer.from(varyGrant(k)).toString('base64url'), signature].join('.'),
    hello: vary(hello),
  };
};

const isGreenAt = (id: string) => (line: JournalLine) =>
  line.kind === 'lamps' && line.intersection === id && Object.values(line.lamps).includes('green');

export interface Flood {
  readonly mode: 'multicast' | 'seed peers';
  /** The address from which the datagrams are sent. The nodes are at 127.0.0.1. */
  readonly source: string;
  readonly port: number;
  readonly createDistrict: typeof crossroads;
}

export const expectFloodToBeHarmless = async ({ mode, source, port, createDistrict }: Flood) => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const district = createDistrict(3, port, `forged-${port}`);
  const keys = new SampleKeys(district.name);
  const peers = mode === 'multicast' ? [] : ['--peers', HOST];
  const run = await startDistrict(sandbox, district, (node) => {
    createKeyFile(sandbox.path(`${node}.key`), keys.file(node));
    return ['--key-file', sandbox.path(`${node}.key`), ...peers];
  });
  const nodes = [...run.nodes.values()];
  for (const node of nodes) {
    const isCoordinated = (line: JournalLine) =>
      line.kind === 'mode' && line.mode === 'coordinated';
    await node.until('coordination', () => node.lines.some(isCoordinated), 60_000);
  }

  const socket = createSocket('udp4').bind(0, source);
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  socket.setMulticastInterface(HOST);
  const { hello, ...others } = createForgers(
    keys,
    run.leader,
    `${source}:${socket.address().port}`,
  );
  const forgers = [...Object.values(others), ...(mode === 'multicast' ? [] : [hello])];
  // With seed peers, the datagrams reach the one node that has bound the discovery port.
  const target = mode === 'multicast' ? discoveryDefault.address : HOST;
  const marks = nodes.map(({ lines }) => lines.length);
  const lampsSince = run.lamps.lines.length;
  const listStalled = () =>
    district.intersections.filter(
      ({ id }) => !run.lamps.lines.slice(lampsSince).some(isGreenAt(id)),
    );
  const startMs = performance.now();
  let [sent, passedMs] = [0, 0];
  while (passedMs < (listStalled().length > 0 ? FLOOD_MS_MAX : FLOOD_MS_MIN)) {
    await wait(5);
    passedMs = performance.now() - startMs;
    for (; sent < (passedMs * DATAGRAMS_PER_S) / 1000; sent += 1)
      socket.send(forgers[sent % forgers.length]!(sent), port, target);
  }
  expect(listStalled()).toEqual([]);

  const lines = nodes.flatMap((node, k) => node.lines.slice(marks[k]));
  const facts = lines.flatMap((line) => (line.kind === 'fact' ? [line.event] : []));
  expect(facts.filter(({ type }) => /^(election|membership)\./.test(type))).toEqual([]);
  // A node reports its mode again when it stops waiting for sensors.
  expect(lines.filter((line) => line.kind === 'mode' && line.mode !== 'coordinated')).toEqual([]);
  const refusals = JSON.stringify(lines.filter(({ kind }) => kind === 'refused'));
  expect(refusals).toContain('invalid MAC or signature');
  const checker = createSafetyChecker(district.intersections);
  for (const line of run.lamps.lines) if (line.kind === 'lamps') checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
};
