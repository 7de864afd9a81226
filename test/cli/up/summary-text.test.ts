/** Tests what the last lines and the last table of `greenwave up` say about a run. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { describeFallbackStart } from '../../../cabinet/fallback-report.ts';
import type { ChildExit } from '../../../cli/up/child-process.ts';
import { DistrictPanel } from '../../../cli/up/district-panel.ts';
import { FaultController } from '../../../cli/up/fault-controller.ts';
import { RunHistory } from '../../../cli/up/run-history.ts';
import { formatSummary } from '../../../cli/up/summary-text.ts';
import { formatSummaryLine, TerminalState } from '../../../cli/up/terminal-state.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { faultNotes } from '../../../simulation/district/fault-notes.ts';

const district = readDistrict(shippedDistrict);
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const NOTHING = 'No node failed, and no error was reported.';

/** Reports to the state and the history as the supervisor does. */
class Run {
  readonly state = new TerminalState(district);
  readonly history = new RunHistory(district);
  readonly network = new FaultController({
    nodes: NODES,
    running: () => undefined,
    onJournalLine: (line) => this.apply(line),
  });

  constructor() {
    for (const node of NODES) this.start(node);
  }

  apply(line: JournalLine): void {
    this.state.applyLine(line);
    this.history.applyLine(line);
  }

  start(node: string): void {
    this.apply({ t: 0, node, kind: 'process', standing: 'started', pid: 7 });
  }

  exit(name: string, how: number | NodeJS.Signals): void {
    const status =
      typeof how === 'number' ? { code: how, signal: null } : { code: null, signal: how };
    const exit: ChildExit = { name, ...status, stderrLines: [] };
    this.state.recordExit(exit);
    this.history.recordExit(name, exit);
  }

  report(node: string, message: string): void {
    this.apply({ t: 0, node, kind: 'error', message });
  }

  fallBack(number: number): void {
    this.report(`n${number}`, describeFallbackStart(`a${number}`));
  }

  /** Returns the lines between the figures and the verdict on safety, without times of day. */
  readHistory(): string[] {
    const text = formatSummary(this.state.summary(), this.history.summary());
    const [figures, ...rest] = stripVTControlCharacters(text).split('\n');
    expect(figures).not.toContain('error');
    return rest.slice(0, -1).map((line) => line.replace(/\d\d:\d\d:\S+ /, ''));
  }
}

test.each<[string, (run: Run) => void]>([
  [NOTHING, () => {}],
  [
    'n2 was killed, and a2 ran its fallback cycle.',
    (run) => {
      run.exit('n2', 'SIGKILL');
      run.fallBack(2);
    },
  ],
  [
    'n1, n2 and n3 were killed; and a1 and a3 ran their fallback cycles.',
    (run) => {
      for (const node of ['n1', 'n2', 'n3']) run.exit(node, 'SIGKILL');
      for (const number of [1, 3]) run.fallBack(number);
    },
  ],
  [
    'n4 exited with code 1 (2 times), n4 was restarted (2 times), and n5 was terminated by SIGSEGV.',
    (run) => {
      for (const _ of [1, 2]) {
        run.exit('n4', 1);
        run.start('n4');
      }
      run.exit('n5', 'SIGSEGV');
    },
  ],
  [
    'n1 was stopped, and n2 was paused.',
    (run) => {
      run.exit('n1', 0);
      for (const standing of ['stopped', 'continued'] as const)
        run.apply({ t: 0, node: 'n2', kind: 'process', standing });
    },
  ],
  [
    'The network was partitioned, the link between n1 and n2 was cut, and the link between n3 and n4 was slowed.',
    ({ network }) => {
      network.act({ kind: 'partition', sides: [['n1'], ['n2']] });
      network.act({ kind: 'cut', from: 'n2', to: 'n1' });
      network.act({ kind: 'mend', from: 'n2', to: 'n1' });
      network.act({ kind: 'slow', from: 'n3', to: 'n4', byMs: 200 });
      network.act({ kind: 'heal' });
    },
  ],
  [
    'The network lost or delayed messages, and the clock of n3 drifted.',
    (run) => {
      for (const lossRatio of [0.1, 0])
        run.network.act({ kind: 'weather', lossRatio, latencyMsMax: 1 });
      for (const ppm of [100, 0]) run.network.act({ kind: 'drift', node: 'n3', ppm });
      run.report('city', faultNotes.demand(900));
    },
  ],
  [
    'n3 was killed during the shutdown.',
    (run) => {
      run.history.beginShutdown();
      run.exit('n1', 0);
      run.exit('n2', 'SIGINT');
      run.fallBack(1);
      run.exit('n3', 'SIGKILL');
    },
  ],
])('the summary says: %s', (sentence, act) => {
  const run = new Run();
  act(run);
  expect(run.readHistory()).toEqual([sentence]);
});

test('the summary of a run that ended before an election names no leader and no term', () => {
  const { state, history } = new Run();
  expect(formatSummary(state.summary(), history.summary())).toContain(' members, no leader, ');
});

test('the summary names the first errors, and counts the others', () => {
  const run = new Run();
  for (const node of ['n1', 'n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n6'])
    run.report(node, 'the disk is full\n  at write');
  expect(run.readHistory()).toEqual([
    'Error: n1 the disk is full (2 times)',
    ...['n2', 'n3', 'n4', 'n5'].map((node) => `Error: ${node} the disk is full`),
    'The log above has 2 more errors.',
  ]);
});

test('the summary in the journal keeps its fields, and counts every line of the kind error', () => {
  const run = new Run();
  run.fallBack(2);
  const line = JSON.parse(formatSummaryLine(run.state.summary()));
  expect(line.errors).toBe(1);
  expect(Object.keys(line).join(' ')).toBe(
    't node kind seconds nodes nodesUp leader term commit leaderChanges largestView lampLines refused errors unsafe findings',
  );
});

test('the last table tells stopped nodes from those that are down, and has no address', () => {
  const run = new Run();
  const panel = new DistrictPanel(run.state);
  panel.pin('Web UI: http://127.0.0.1:8642/');
  run.exit('n1', 0);
  run.exit('n2', 'SIGKILL');
  run.exit('n3', 1);
  run.exit('n4', 'SIGTERM');
  run.exit('n5', 'SIGKILL');
  run.start('n5');
  panel.unpinAll();
  const text = stripVTControlCharacters(panel.render({ columns: 80, rows: 19 }).join('\n'));
  const processes = [...text.matchAll(/^n\d +(\w+)/gm)].map(([, process]) => process);
  expect(processes).toEqual(['stopped', 'down', 'down', 'stopped', '7', '7']);
  expect(text).not.toContain('http');
});
