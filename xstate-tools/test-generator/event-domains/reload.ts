/** Test generator inputs for `reload`, whose events are all generated from their schemas. */
import type { EventDomain } from '../event-domain.ts';

export const reload: EventDomain = { starts: { 'a node': {} } };
