/** Replays journals that begin late, whose lines arrive late, or that a page receives in parts. */
import { expect, test, vi } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { History } from '../../../visualizer/model/history.ts';
import { listEpisodes } from '../../../visualizer/model/replay/replay.ts';
import type { ServerMessage } from '../../../visualizer/model/stream-messages.ts';
import { LiveSource } from '../../../visualizer/sources/live-source.ts';
import { judgeReplays, listReplays } from './shown-replays.ts';

const KILL_MS = 16_000;

const lines: JournalLine[] = [];
const district = createDistrict(3);
const city = createSimulation({ seed: 3, district, journal: (line) => lines.push(line) });
city.start();
city.at(KILL_MS, () => city.kill('n1'));
await city.run(KILL_MS + 2000);
const { name, intersections, links } = city.district;
const opening = { name, streets: { intersections, links } };

test('a journal that begins after the last change of the voters still shows the votes', () => {
  const late = lines.filter(({ t }) => t > KILL_MS - 1000);
  const replays = listReplays(opening, late);
  expect(judgeReplays(replays, late)).toEqual([]);
  expect(replays.flatMap(({ steps }) => steps.map(({ text }) => text)).join(' ')).toMatch(
    /grants n\d the pre-vote.* votes for.* has voted for it.* appends entry.* to disk.* commits/,
  );
});

test('a node whose lines arrive late has no silence', () => {
  const [fromMs, untilMs] = [4000, 9000];
  const arrivalOf = ({ node, t }: JournalLine) =>
    node === 'n3' && t > fromMs ? Math.max(t, untilMs) : t;
  const history = new History(opening);
  const isSilenceListed = () => listEpisodes(history).some(({ title }) => /silence/.test(title));
  history.append(lines.filter((line) => arrivalOf(line) < untilMs));
  expect(isSilenceListed()).toBe(true);
  history.append(lines.filter((line) => arrivalOf(line) === untilMs));
  expect(isSilenceListed()).toBe(false);
  history.append(lines.filter((line) => arrivalOf(line) > untilMs));
  expect(isSilenceListed()).toBe(false);
});

test('a page that connects late shows the retained lines only when it has all of them', () => {
  const socket = new EventTarget();
  vi.stubGlobal('WebSocket', function connect() {
    return socket;
  });
  const listener = {
    onSnapshot: vi.fn(),
    onLines: vi.fn(),
    onTimeAdvanced: vi.fn(),
    onConnectionState: vi.fn(),
  };
  new LiveSource('127.0.0.1', undefined).open(listener);
  vi.unstubAllGlobals();
  const receive = (message: ServerMessage) =>
    socket.dispatchEvent(new MessageEvent('message', { data: JSON.stringify(message) }));
  receive({ kind: 'began', opening, can: [], backlogCount: 4 });
  receive({ kind: 'backlog', lines: lines.slice(0, 2) });
  receive({ kind: 'lines', lines: lines.slice(4, 6) });
  expect(listener.onSnapshot).not.toHaveBeenCalled();
  receive({ kind: 'backlog', lines: lines.slice(2, 4) });
  receive({ kind: 'lines', lines: lines.slice(6, 8) });
  expect(listener.onSnapshot.mock.calls).toEqual([[{ ...opening, lines: lines.slice(0, 6) }]]);
  expect(listener.onLines.mock.calls).toEqual([[lines.slice(6, 8)]]);
});
