/**
 * Connects an external controller to simulated nodes. After each step, it asks the controller for
 * its stages and adds them to the sensor frames. A node that gets no request runs its own planner,
 * so falling back needs no action here. Answers are validated only to explain and count failures:
 * the nodes enforce the timing rules themselves (`machines/signals/signal-control/adaptive/stage-request.ts`).
 */
import { inspect } from 'node:util';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { isRecord } from '../../protocol/json.ts';
import type { SimulatedNode } from '../../simulation/district/simulated-node.ts';
import { buildIntersectionState, buildLayout } from './controller-messages.ts';
import { ControllerProcess } from './controller-process.ts';
import {
  type Answer,
  type ControllerConnection,
  type ControllerFailure,
  type ControllerLayout,
  type ControllerSetup,
  type CreateController,
  quoteExcerpt,
} from './controller-protocol.ts';
import { type ControllerSummary, FallbackLog } from './fallback-log.ts';

interface StepEnd {
  /** The node of each intersection. */
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly timeS: number;
}

type Frames = ReadonlyMap<string, SensorFrame>;

export class ControllerBridge {
  readonly #layout: ControllerLayout;
  readonly #connection: ControllerConnection;
  readonly #log: FallbackLog;
  /** The stage and the request of each intersection that had a valid request in the last step. */
  #previous = new Map<string, { readonly stage: string | null; readonly requested: string }>();
  #step = 0;
  #overruledCount = 0;

  /** Starts the controller. The caller must call `close`. */
  constructor({ source, timeoutS, onNotice }: ControllerSetup, district: District, seed: number) {
    this.#layout = buildLayout(district, seed);
    this.#log = new FallbackLog(onNotice);
    const ids = new Set(this.#layout.intersections.map(({ id }) => id));
    const others = district.intersections.filter(({ id }) => !ids.has(id)).map(({ id }) => id);
    if (others.length > 0) {
      onNotice?.(
        `the controller does not control ${others.join(', ')} (shared, or under fixed control)`,
      );
    }
    this.#connection =
      typeof source === 'string'
        ? new ControllerProcess(source, this.#layout, timeoutS * 1000)
        : connectFunction(source, this.#layout);
  }

  /** Returns the frames with the stages that the controller requests at `timeS`. */
  async addRequests(frames: Frames, { nodes, timeS }: StepEnd): Promise<Frames> {
    const { intersections } = this.#layout;
    const states = new Map(
      intersections.map((one) => [
        one.id,
        buildIntersectionState(one, nodes.get(one.id), frames.get(one.id)),
      ]),
    );
    this.#step += 1;
    const answer = await this.#connection.ask({
      type: 'step',
      step: this.#step,
      timeS,
      intersections: Object.fromEntries(states),
    });
    const [previous, requesting] = [this.#previous, new Map(frames)];
    const failures: ControllerFailure[] = [];
    this.#previous = new Map();
    for (const intersection of intersections) {
      const { id } = intersection;
      const [stage, before] = [states.get(id)?.stage ?? null, previous.get(id)];
      if (before && stage !== null && stage !== before.stage && stage !== before.requested) {
        this.#overruledCount += 1;
      }
      const requested = readRequest(answer, intersection);
      if (typeof requested !== 'string') {
        failures.push(requested);
        continue;
      }
      this.#previous.set(id, { stage, requested });
      const frame = frames.get(id);
      if (frame) requesting.set(id, { ...frame, requestedStage: requested });
    }
    const failure = failures.find(({ reason }) => reason !== 'omitted') ?? failures[0];
    this.#log.record(timeS, failure, failures.length / intersections.length);
    return requesting;
  }

  summarise(): ControllerSummary {
    return { ...this.#log.summarise(), overruledCount: this.#overruledCount };
  }

  close(): Promise<void> {
    return this.#connection.close();
  }
}

/** Returns the stage that an answer requests for an intersection, or why there is none. */
const readRequest = (
  answer: Answer,
  { id, stages }: ControllerLayout['intersections'][number],
): string | ControllerFailure => {
  if ('reason' in answer) return answer;
  if (!isRecord(answer.stages)) {
    return { reason: 'invalid', message: 'answered without an object of "stages"' };
  }
  const requested = Object.hasOwn(answer.stages, id) ? answer.stages[id] : undefined;
  if (requested === undefined || requested === null) {
    return { reason: 'omitted', message: `named no stage for ${id}` };
  }
  const ids = stages.map((stage) => stage.id);
  if (typeof requested === 'string' && ids.includes(requested)) return requested;
  const named =
    typeof requested === 'string' ? quoteExcerpt(requested) : `a value of type ${typeof requested}`;
  const choices = ids.map((one) => JSON.stringify(one)).join(', ');
  return { reason: 'invalid', message: `named ${named} for ${id}, whose stages are ${choices}` };
};

/** The controller gets copies, because the messages share objects with the nodes. */
const connectFunction = (
  create: CreateController,
  layout: ControllerLayout,
): ControllerConnection => {
  const decide = create(structuredClone(layout));
  return {
    ask: async (step) => {
      try {
        return { stages: decide(JSON.parse(JSON.stringify(step))) };
      } catch (error) {
        const text = error instanceof Error ? error.message : inspect(error);
        return { reason: 'invalid', message: `threw ${quoteExcerpt(text)}` };
      }
    },
    close: async () => {},
  };
};
