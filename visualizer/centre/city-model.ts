/**
 * The view model of the control centre's web UI: the districts, the selection and the connection
 * status. The model reconnects after a lost connection, and the first message on each connection
 * contains the full state.
 */

import { batch, computed, signal } from '@preact/signals';
import type { DistrictUpdate } from '../../gateways/city/centre/city-state.ts';
import {
  CONDITIONS,
  type Condition,
  classifyCondition,
} from '../../gateways/city/centre/condition.ts';
import {
  compareNames,
  type DistrictOffset,
  layOutDistricts,
} from '../../gateways/city/centre/layout.ts';
import type { CentreMessage } from '../../gateways/city/centre/page-messages.ts';
import { insertTimelineEvent, type TimelineEvent } from '../../gateways/city/centre/timeline.ts';
import type { DistrictMap } from '../../gateways/city/messages.ts';
import { formatStreamUrl, STREAM_PATH } from '../model/stream-messages.ts';
import { loadToken } from '../sources/access-token.ts';

const RECONNECT_DELAY_MS = 1_000;
/**
 * Refresh interval of the web UI. The "time since last report" labels update at this rate, and
 * other updates are batched with them.
 */
const REFRESH_INTERVAL_MS = 1_000;

export interface ShownDistrict extends DistrictUpdate {
  readonly condition: Condition;
  readonly ageMs: number;
}

export class CityModel {
  readonly districts = signal<ReadonlyMap<string, DistrictUpdate>>(new Map());
  readonly selected = signal<string | undefined>(undefined);
  /** The reason why the displayed state may be stale, if any. */
  readonly connectionError = signal<string | undefined>('Connecting …');
  readonly refused = signal<CentreMessage['refused']>(undefined);
  readonly nowMs = signal(Date.now());
  readonly #configuredOffsets = signal<ReadonlyMap<string, DistrictOffset>>(new Map());
  readonly #maps = signal<readonly DistrictMap[]>([]);
  /** The control centre's clock minus the browser's clock. */
  #clockOffsetMs = 0;
  /** The latest received state, which is displayed at the next refresh. */
  #latest = new Map<string, DistrictUpdate>();

  /** The position of each district on the city map, as a coordinate offset. */
  readonly offsets = computed(() =>
    layOutDistricts(this.#maps.value, this.#configuredOffsets.value),
  );

  /** All districts, sorted with the most severe status first. */
  readonly shown = computed((): readonly ShownDistrict[] =>
    [...this.districts.value.values()]
      .map((district) => ({
        ...district,
        condition: classifyCondition(district, this.nowMs.value),
        ageMs: Math.max(0, this.nowMs.value - (district.seenMs ?? 0)),
      }))
      .sort((one, other) => rankOf(one) - rankOf(other) || compareNames(one.name, other.name)),
  );

  constructor() {
    setInterval(() => this.#refresh(), REFRESH_INTERVAL_MS);
    this.#connect();
  }

  #refresh(): void {
    batch(() => {
      this.nowMs.value = Date.now() + this.#clockOffsetMs;
      this.districts.value = new Map(this.#latest);
      const maps = [...this.#latest.values()].flatMap(({ map }) => map ?? []);
      const shown = this.#maps.value;
      const areSame = maps.length === shown.length && maps.every((map, k) => map === shown[k]);
      if (!areSame) this.#maps.value = maps;
    });
  }

  /** Selects the next or previous district in the list. */
  selectNext(step: 1 | -1): void {
    const names = this.shown.value.map(({ name }) => name);
    const index = names.indexOf(this.selected.value ?? '');
    const next = index < 0 ? (step > 0 ? 0 : -1) : (index + step) % names.length;
    this.selected.value = names.at(next);
  }

  #connect(): void {
    const socket = new WebSocket(formatStreamUrl(location.host, STREAM_PATH, loadToken()));
    let isFirst = true;
    socket.addEventListener('message', ({ data }: MessageEvent<string>) => {
      this.#handleMessage(JSON.parse(data) as CentreMessage, isFirst);
      isFirst = false;
    });
    socket.addEventListener('close', ({ reason }) => {
      this.connectionError.value = reason === '' ? 'Cannot connect to greenwave centre' : reason;
      setTimeout(() => this.#connect(), RECONNECT_DELAY_MS);
    });
  }

  #handleMessage(
    { nowMs, districts, places: offsets, refused, trouble: serverError }: CentreMessage,
    isFirst: boolean,
  ): void {
    this.#clockOffsetMs = nowMs - Date.now();
    if (isFirst) this.#latest = new Map();
    for (const update of districts) {
      this.#latest.set(update.name, applyUpdate(this.#latest.get(update.name), update));
    }
    batch(() => {
      if (offsets) this.#configuredOffsets.value = new Map(Object.entries(offsets));
      this.refused.value = refused;
      this.connectionError.value = serverError ?? undefined;
      if (isFirst) this.#refresh();
    });
  }
}

const rankOf = ({ condition }: ShownDistrict): number => CONDITIONS.indexOf(condition);

const applyUpdate = (
  previous: DistrictUpdate | undefined,
  update: DistrictUpdate,
): DistrictUpdate => ({
  ...previous,
  ...update,
  happenings: (update.happenings ?? []).reduce<readonly TimelineEvent[]>(
    (list, one) => insertTimelineEvent(list, one) ?? list,
    previous?.happenings ?? [],
  ),
});
