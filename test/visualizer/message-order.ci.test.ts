/** Tests that the Messages view draws effects below causes, and gives true terms and outcomes. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { extractStreets } from '../../visualizer/model/district-view.ts';
import { History } from '../../visualizer/model/history.ts';
import { listEpisodes, readReplay } from '../../visualizer/model/replay/replay.ts';
import type { JournalSnapshot } from '../../visualizer/model/snapshot.ts';
import { parseJournal } from '../../visualizer/sources/file-source.ts';
import { collectExchanges } from '../../visualizer/views/messages/exchange.ts';
import { summarise } from '../../visualizer/views/messages/label.ts';
import { deliveryKey } from '../../visualizer/views/messages/rows.ts';
import { buildSequenceScene, type SceneOptions } from '../../visualizer/views/messages/scene.ts';

/**
 * Of three real nodes on a busy host, the leader n1 is killed. A response is dated before its
 * request.
 */
const file = readFileSync(new URL('replay/journals/early-response.jsonl.gz', import.meta.url));
const real = parseJournal(gunzipSync(file).toString(), 'real');

const draw = (history: History, t: number, more: Partial<SceneOptions> = {}) =>
  buildSequenceScene(
    { history, t, district: history.at(t) },
    { types: undefined, selectedKey: undefined, node: undefined, widthPx: 1000, ...more },
  );

const skew = (snapshot: JournalSnapshot, node: string, byMs: number): JournalSnapshot => ({
  ...snapshot,
  lines:
    snapshot.lines?.map((line) => (line.node === node ? { ...line, t: line.t + byMs } : line)) ??
    [],
});

test.each([
  ['n3', 0],
  ['n3', -3000],
  ['n3', 3000],
  ['n2', 400],
])('an effect is below its cause if the clock of %s is off by %i ms', (node, byMs) => {
  const history = new History(skew(real, node, byMs));
  const { exchanges, rows, marks } = draw(history, history.lastMs);
  const pairs = exchanges.flatMap(({ key, from, cause, deliveries }) => [
    [rows.receiveY.get(deliveryKey(cause ?? '', from)) ?? 0, rows.sendY.get(key)],
    ...deliveries.map((one) => [
      rows.sendY.get(key),
      rows.receiveY.get(deliveryKey(key, one.node)),
    ]),
  ]);
  const yOf = (type: string) =>
    rows.sendY.get(exchanges.find((one) => one.type === type)?.key ?? '');
  const electedY = marks[0] && rows.annotationY.get(marks[0]);
  pairs.push([yOf('election.vote'), electedY], [electedY, yOf('replica.prepare')]);
  expect(pairs.length).toBeGreaterThan(15);
  for (const [causeY, effectY] of pairs) expect(effectY).toBeGreaterThan(causeY ?? Number.NaN);
});

test('each step of a replay shows the messages that it tells of, and no later ones', () => {
  const history = new History(real);
  const [episode] = listEpisodes(history);
  const replay = readReplay(history, episode!);
  const at = (kind: string) => {
    const index = replay.steps.findIndex((step) => step.kind === kind);
    return draw(history, replay.steps[index]!.atMs, { position: { replay, index } }).exchanges;
  };
  expect(at('preVoteRequest').at(-1)?.type).toBe('election.poll');
  expect(at('elected').map(({ type }) => type)).not.toContain('replica.ack');
  const ack = at('commit').find(({ type }) => type === 'replica.ack');
  expect(ack).toMatchObject({ deliveries: [{ node: 'n2' }], missed: [] });
});

test('an arrow has the term and the outcome of its message, also without the contents', async () => {
  const lines: JournalLine[] = [];
  const journal = (line: JournalLine) => lines.push(line);
  const simulation = createSimulation({ seed: 3, district: 5, journal, hasContents: true });
  simulation.start();
  // n5 alone loses the leader, so the others refuse its pre-vote.
  simulation.at(1500, () => simulation.cut('n1', 'n5'));
  simulation.at(3000, () => simulation.partition([['n1', 'n2']]));
  simulation.at(7000, () => simulation.heal());
  simulation.at(8000, () => simulation.weather({ latencyMsMax: 300 }));
  for (const id of simulation.ids) simulation.at(9000, () => simulation.kill(id));
  for (const id of simulation.ids) simulation.at(9100, () => simulation.restart(id));
  await simulation.run(16_000);
  const district = new History({ name: 'd', streets: extractStreets(simulation.district) }).at(0);
  const read = (all: readonly JournalLine[]) =>
    collectExchanges({ district, lines: all, untilMs: 16_000, includesType: () => true }).map(
      (exchange) => `${exchange.key} ${summarise(exchange)}`,
    );
  const bare = lines.map((line) => {
    if (line.kind !== 'said') return line;
    const { contents: _, ...rest } = line;
    return rest;
  });
  const labels = read(bare);
  expect(labels).toEqual(read(lines));
  expect(labels.join('\n')).toMatch(/ vote granted, term 2$/m);
  expect(labels.join('\n')).toMatch(/ pre-vote refused, term \d \(has a leader\)$/m);
});
