/**
 * The text output of an ad hoc node. On a terminal, events scroll above a panel that is redrawn in
 * place. Elsewhere, each change of the panel is a line.
 */
import { styleText } from 'node:util';
import { createLivePrinter, Screen } from '../../runtime/io/live-output.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { formatLogLine } from '../output/journal-text.ts';

const REDRAW_INTERVAL_MS = 100;
/** Maximum number of events that are kept while the terminal is paused. */
const PENDING_LINES_MAX = 200;

const SECTIONS = ['title', 'signal', 'cluster'] as const;
type Section = (typeof SECTIONS)[number];

export interface NodeDisplay {
  log(node: string, text: string): void;
  show(node: string, section: Section, items: readonly string[]): void;
  /** Removes the panel, because a shell may print its prompt before this process has ended. */
  closePanel(): void;
}

const formatLine = (node: string, text: string) => formatLogLine({ t: Date.now(), node }, text);

const createPlainDisplay = (): NodeDisplay => {
  const print = createLivePrinter();
  const shown = new Map<Section, string>();
  const log = (node: string, text: string) => print(formatLine(node, text));
  return {
    log,
    show: (node, section, items) => {
      const text = items.join('; ');
      if (shown.get(section) !== text) log(node, text);
      shown.set(section, text);
    },
    closePanel: () => {},
  };
};

const createPanelDisplay = async (): Promise<NodeDisplay> => {
  const screen = new Screen();
  // A hidden cursor would stay hidden after `kill -9`.
  const draw = (await import('log-update')).createLogUpdate(screen, { showCursor: true });
  // log-update would break a long line inside a word.
  const wrap = (lines: readonly string[]) => layOutText(lines.join('\n'));
  const plain = createPlainDisplay();
  const panel = new Map<Section, readonly string[]>();
  let pending: string[] = [];
  let isOpen = true;
  const flush = () => {
    if (pending.length > 0) draw.persist(wrap(pending));
    pending = [];
  };
  let drawn = '';
  const timer = setInterval(() => {
    const text = wrap(['', ...SECTIONS.flatMap((section) => panel.get(section) ?? [])]);
    if (!screen.isReady || (text === drawn && pending.length === 0)) return;
    flush();
    draw(text);
    drawn = text;
  }, REDRAW_INTERVAL_MS);
  return {
    log: (node, text) => {
      if (isOpen) pending = [...pending, formatLine(node, text)].slice(-PENDING_LINES_MAX);
      else plain.log(node, text);
    },
    show: (node, section, items) => {
      if (!isOpen) return plain.show(node, section, items);
      panel.set(
        section,
        section === 'title' ? [styleText('bold', `${node} ${items.join('; ')}`)] : items,
      );
    },
    closePanel: () => {
      if (!isOpen) return;
      isOpen = false;
      clearInterval(timer);
      flush();
      draw.clear();
    },
  };
};

export const createNodeDisplay = async (): Promise<NodeDisplay> =>
  process.stdout.isTTY ? createPanelDisplay() : createPlainDisplay();
