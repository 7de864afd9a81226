/**
 * Parses the text commands of the test supervisor (`status`, `watch`, `command`) and sends them to
 * a site.
 */
import type { SupervisorSession } from './session/supervisor.ts';

const HELP =
  'usage: status CODE, watch CODE or command CODE name=value …; append [COMPONENT] to address a component';

/** Sends the request in `line` to a site. Reports an invalid line to `onProblem`. */
export const executeLine = (
  site: SupervisorSession,
  line: string,
  onProblem: (text: string) => void,
): void => {
  const [, text = '', component] = /^(.*?)(?:\s*\[([^\]]+)\])?\s*$/s.exec(line) ?? [];
  const [verb, code = '', ...rest] = text.trim().split(/\s+/);
  const problem = (() => {
    switch (verb) {
      case 'status':
        return site.ask(code, component);
      case 'watch':
        return site.subscribe(code, component);
      case 'command': {
        const pairs = rest.map((word): [string, string] => {
          const at = word.indexOf('=');
          return [word.slice(0, Math.max(0, at)), word.slice(at + 1)];
        });
        return site.order(code, Object.fromEntries(pairs), component);
      }
      default:
        return verb === '' ? undefined : HELP;
    }
  })();
  if (problem !== undefined) onProblem(problem);
};
