/**
 * Tells Greenwave's own writes from those of another system. SNMP does not say who wrote an object,
 * so the polled control objects are compared with the commands that may be in effect: the last
 * confirmed one, the later ones, and those that were replaced moments ago.
 */
import { encodeMask, groupOf, PATTERN } from '../controller/objects.ts';
import type { Numbers, Status } from '../controller/status.ts';
import { COMMAND_FIELDS, type Command, NO_COMMAND } from './command.ts';

/** Covers a poll in transit, and a controller that applies a write after it has confirmed it. */
const REPLACED_MS_MAX = 2_000;

interface Entry {
  readonly command: Command;
  readonly pattern: number;
  replacedMs?: number;
}

export class WriteHistory {
  #entries: Entry[] = [{ command: NO_COMMAND, pattern: PATTERN.standby }];

  /** Records a write, and returns the function to call when the controller has confirmed it. */
  add(command: Command, pattern: number, nowMs: number): (confirmedMs: number) => void {
    const earlier = this.#listCurrent(nowMs);
    this.#entries = [...earlier, { command, pattern }];
    return (confirmedMs) => {
      for (const entry of earlier) entry.replacedMs ??= confirmedMs;
    };
  }

  /** Returns the phases that Greenwave may have set in a control object. */
  listOwnPhases(field: keyof Command): Numbers {
    return this.#entries.flatMap(({ command }) => command[field]);
  }

  /** Names a control object whose value Greenwave has not written, if there is one. */
  findForeignValue({ controls, systemPattern, oldestMs }: Status): string | undefined {
    const entries = this.#listCurrent(oldestMs);
    if (!entries.some(({ pattern }) => pattern === systemPattern)) return 'system pattern';
    if (controls.pedOmit.length + controls.pedCall.length > 0) return 'pedestrian controls';
    const field = COMMAND_FIELDS.find((name) => {
      // The controller itself clears a force-off, and possibly a call, when it has acted on it.
      const isCleared = name === 'forceOff' || name === 'call';
      // Each group is an object of its own, which may be written and read in a separate request.
      const phases = [controls[name], ...entries.map(({ command }) => command[name])].flat();
      return [...new Set(phases.map(groupOf))].some((group) => {
        const found = encodeMask(controls[name], group);
        return !entries.some(({ command }) => {
          const written = encodeMask(command[name], group);
          return isCleared ? (found & ~written) === 0 : found === written;
        });
      });
    });
    return field && { hold: 'holds', omit: 'omits', call: 'calls', forceOff: 'force-offs' }[field];
  }

  #listCurrent(atMs: number): Entry[] {
    return this.#entries.filter(({ replacedMs = atMs }) => atMs - replacedMs <= REPLACED_MS_MAX);
  }
}
