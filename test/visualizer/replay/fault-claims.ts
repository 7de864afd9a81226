/** The part of the oracle that judges what a step says about cut links and suspended nodes. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';

/** No journal of a running node has a longer gap, and no silence is shorter. */
const GAP_MS = 1500;

const listIds = (text = ''): string[] => text.match(/\bn\d+/g) ?? [];
const noteOf = (line: JournalLine): string =>
  line.kind === 'error' && line.node === 'city' ? line.message : '';

/** Returns a test for whether the injected faults block a direction at the end of `lines`. */
const readNetwork = (lines: readonly JournalLine[]) => {
  const cuts = new Set<string>();
  let sides: string[][] = [];
  for (const note of lines.map(noteOf)) {
    const [verb] = note.split(' ');
    if (verb === 'cut') cuts.add(listIds(note).join());
    if (verb === 'mend') cuts.delete(listIds(note).join());
    if (verb === 'partition') sides = note.split('|').map(listIds);
    if (verb === 'heal' || verb === 'reunite') sides = [];
    if (verb === 'heal') cuts.clear();
  }
  const sideOf = (id: string) => sides.findIndex((side) => side.includes(id));
  return (from: string, to: string) => cuts.has(`${from},${to}`) || sideOf(from) !== sideOf(to);
};

/** `proof` has the lines that the step cites. */
export const checkNetwork = (
  text: string,
  proof: readonly JournalLine[],
  lines: readonly JournalLine[],
): string[] => {
  const last = proof.findLast(noteOf);
  if (!last) return [];
  const blocks = readNetwork(lines.slice(0, lines.indexOf(last) + 1));
  const problems: string[] = [];
  const expectLinks = (senders: string[], receivers: string[], isTwoWay: boolean) => {
    for (const from of senders)
      for (const to of receivers)
        if (!blocks(from, to) || blocks(to, from) !== isTwoWay)
          problems.push(`the link between ${from} and ${to} is not cut like that`);
  };
  const groups = /cannot reach each other: ([^.]*)/.exec(text)?.[1]?.split(';').map(listIds) ?? [];
  for (const [k, group] of groups.entries()) expectLinks(group, groups.slice(k + 1).flat(), true);
  for (const [, node, peers] of text.matchAll(/(n\d+) has no link with ([^.]*)/g))
    expectLinks(listIds(node), listIds(peers), true);
  for (const [, from, to] of text.matchAll(/Messages from ([^.]*) to (n\d+) are blocked/g))
    expectLinks(listIds(from), listIds(to), false);
  return problems;
};

/** A node resumes only with its first line after a suspension or a long gap. */
export const checkResumptions = (
  text: string,
  proof: readonly JournalLine[],
  lines: readonly JournalLine[],
): string[] =>
  [...text.matchAll(/(n\d+) reports again/g)].flatMap(([, id = '']) => {
    const isOwn = ({ node, kind }: JournalLine) =>
      node === id && ['said', 'heard', 'state', 'fact', 'log'].includes(kind);
    const isSuspension = (line: JournalLine) =>
      (line.kind === 'process' && line.node === id && line.standing === 'stopped') ||
      (/^(stall|suspend) /.test(noteOf(line)) && listIds(noteOf(line)).includes(id));
    const hasResumed = proof.filter(isOwn).some((first) => {
      const previous = lines
        .slice(0, lines.indexOf(first))
        .findLast((line) => isOwn(line) || isSuspension(line));
      return !previous || isSuspension(previous) || first.t - previous.t > GAP_MS;
    });
    return hasResumed ? [] : `${id} was neither suspended nor silent`;
  });
