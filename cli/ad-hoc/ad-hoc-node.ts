/** `greenwave node` without arguments: runs an ad hoc node and prints what it does. */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createAdHocDistrict, intersectionIdOf } from '../../runtime/district/ad-hoc/district.ts';
import {
  type AdHocOptions,
  type Ending,
  runAdHocNode,
} from '../../runtime/district/ad-hoc/run-ad-hoc-node.ts';
import { crashFolder, handleCrashes } from '../../runtime/district/crash-report.ts';
import type { ExitReason } from '../../runtime/host/node-host.ts';
import { closeLog, liveJsonPrinter } from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { formatJournalLine } from '../output/journal-text.ts';
import { formatLamps } from '../output/lamp-lines.ts';
import { createQuietFilter } from '../output/quiet-filter.ts';
import { formatCluster } from './cluster-text.ts';
import { createNodeDisplay } from './node-display.ts';

/** Events whose result the panel shows. */
const HIDDEN_EVENTS = new Set(['phases.changed', 'genesis.formed', 'detector.suspected']);

const ENDING_TEXTS: Partial<Record<Ending['why'], string>> = {
  retired: 'retired',
  last: 'stopped as the last running node',
  unconfirmed:
    'stopped without retiring, because no majority confirmed it; the next node that you start takes its place',
  removed: 'was retired while it was away; joining as a new node',
  duplicate: 'is also the id of another node; choosing a new one',
};

interface OutputOptions {
  readonly json?: true;
  readonly quiet?: true;
  readonly crashes?: string;
}

/** The wording is part of the protocol (`machines/district/description/enrolment.ts`). */
const isRetiredRejection = (reason: string) => /^district\.admit: \S+ was retired/.test(reason);

const isHidden = (line: JournalLine): boolean => {
  // A leaving node repeats its request until it has received the entry that retires it.
  if (line.kind === 'refused') return isRetiredRejection(line.reason);
  if (line.kind !== 'fact') return line.kind === 'mode';
  const { event } = line;
  if (event.type !== 'replica.committed') return HIDDEN_EVENTS.has(event.type);
  return ['district.admit', 'voters.change', 'term.open'].includes(event.command.kind);
};

/** Runs until a stop signal. Returns the reason if the node ends earlier. */
export const runAdHocCommand = async (
  node: AdHocOptions['node'],
  { json, quiet, crashes }: OutputOptions,
): Promise<ExitReason | undefined> => {
  const district = createAdHocDistrict();
  const stop = new AbortController();
  onStopSignal(() => stop.abort());
  const display = json ? undefined : await createNodeDisplay();
  let id = 'node';
  stop.signal.addEventListener('abort', () => {
    display?.closePanel();
    display?.log(id, 'leaving the cluster and ending its greens');
  });
  const printText = (line: JournalLine) => {
    if (line.kind === 'lamps')
      return display?.show(line.node, 'signal', [`signal ${formatLamps(line.lamps)}`]);
    // A retired node may show no more greens.
    if (stop.signal.aborted && line.kind === 'fact' && line.event.type === 'lamps.refused') return;
    const text = isHidden(line) ? undefined : formatJournalLine(line);
    if (text !== undefined) display?.log(id, text);
  };
  const print = json ? liveJsonPrinter() : printText;
  const { recordLine, reportFailure } = handleCrashes({
    name: id,
    folder: crashes ?? crashFolder(district),
    report: (message) => {
      display?.closePanel();
      print({ t: Date.now(), node: id, kind: 'error', message });
    },
    flush: closeLog,
  });
  const isPrinted = quiet ? createQuietFilter() : () => true;
  // The panel would show outdated lamps if it missed a change.
  if (quiet) display?.closePanel();
  const ending = await runAdHocNode({
    node,
    signal: stop.signal,
    journal: (line) => {
      recordLine(line);
      if (isPrinted(line)) print(line);
    },
    onClaimed: (claim) => {
      id = claim.id;
      const title = `serves ${intersectionIdOf(id)} in ${district.name}, process ${process.pid}`;
      display?.show(id, 'title', [title, 'Ctrl-C retires it']);
      if (claim.isResumed) display?.log(id, 'resumes with the store of its previous process');
    },
    onView: (view) => display?.show(id, 'cluster', formatCluster(view)),
    onEnded: ({ why }) => {
      const text = ENDING_TEXTS[why];
      if (text !== undefined) display?.log(id, text);
    },
  }).finally(() => display?.closePanel());
  if (!ending || !('reason' in ending)) return undefined;
  const { why, reason } = ending;
  return why === 'failed' ? { why, reason: `${reason}\n${await reportFailure(reason)}` } : ending;
};
