/** Adds the node's time to an event. Others may hold the event, so the stamp goes on a copy. */
import { copier } from '../../machines/steps.ts';

/** Events of one type have few shapes. The types are those of the protocol. */
const copiers = new Map<string, ReturnType<typeof copier>>();

export const stamped = <Event extends { readonly type: string }>(
  event: Event,
  at: number,
): Event & { at: number } => {
  let copy = copiers.get(event.type);
  if (!copy) {
    copy = copier('at');
    copiers.set(event.type, copy);
  }
  const made = copy(event);
  made['at'] = at;
  return made as Event & { at: number };
};
