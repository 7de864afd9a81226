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
        return site.requestStatus(code, component);
      case 'watch':
        return site.subscribe(code, component);
      case 'command': {
        const pairs = rest.map((token): [string, string] => {
          const separatorIndex = token.indexOf('=');
          return [token.slice(0, Math.max(0, separatorIndex)), token.slice(separatorIndex + 1)];
        });
        return site.sendCommand(code, Object.fromEntries(pairs), component);
      }
      default:
        return verb === '' ? undefined : HELP;
    }
  })();
  if (problem !== undefined) onProblem(problem);
};
