/**
 * The answers of a lamp driver that started without usable files. No command that could lead to a
 * green reaches the driver, which therefore shows its fault display. Flash and dark still work.
 */
import type { LineFromDriver, LineFromNode } from '../protocol/cabinet/lamp-driver-lines.ts';
import { LATCHED_PREFIX } from '../protocol/cabinet/latch-refusal.ts';

/** Returns the refusal of a line, or undefined if the line is allowed or `reason` is undefined. */
export const buildRefusal = (
  line: LineFromNode,
  reason: string | undefined,
): LineFromDriver | undefined => {
  if (reason === undefined) return undefined;
  switch (line.type) {
    case 'lamps.sequence': {
      const { intersection, incarnation, counter } = line;
      // With this prefix, the node raises an urgent alarm that gives the reason.
      const refused = `${LATCHED_PREFIX}${reason}`;
      return { type: 'lamps.answer', intersection, incarnation, counter, refused };
    }
    case 'lamps.fallback':
      return (
        line.cycle && { type: 'lamps.armed', intersection: line.intersection, refused: reason }
      );
    case 'lamps.load':
      return { type: 'lamps.loading', intersection: line.intersection, refused: reason };
    case 'lamps.clear':
      return { type: 'lamps.cleared', intersection: line.intersection, refused: reason };
    default:
      return undefined;
  }
};
