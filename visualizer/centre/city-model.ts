/**
 * The view model of the control centre's web UI: the districts, the selection and the connection
 * status. The model reconnects after a lost connection, and the first message on each connection
 * contains the full state.
 */
import { batch, computed, signal } from '@preact/signals';
import type { DistrictNews } from '../../integrations/nats/centre/city-state.ts';
import {
  CONDITIONS,
  type Condition,
  conditionOf,
} from '../../integrations/nats/centre/condition.ts';
import { type Happening, withHappening } from '../../integrations/nats/centre/happenings.ts';
import { byName, layoutOf, type Place } from '../../integrations/nats/centre/layout.ts';
import type { CentreMessage } from '../../integrations/nats/centre/page-messages.ts';
import type { DistrictMap } from '../../integrations/nats/messages.ts';
import { STREAM_PATH } from '../model/stream-messages.ts';

const AGAIN_MS = 1_000;
/**
 * Refresh interval of the web UI. The displayed ages change at this rate, so other updates are
 * batched with them.
 */
const SHOW_MS = 1_000;

export interface ShownDistrict extends DistrictNews {
  readonly condition: Condition;
  readonly ageMs: number;
}

export class CityModel {
  readonly districts = signal<ReadonlyMap<string, DistrictNews>>(new Map());
  readonly chosen = signal<string | undefined>(undefined);
  /** The reason why the displayed state may be stale, if any. */
  readonly trouble = signal<string | undefined>('Connecting …');
  readonly refused = signal<CentreMessage['refused']>(undefined);
  readonly nowMs = signal(Date.now());
  readonly #given = signal<ReadonlyMap<string, Place>>(new Map());
  readonly #maps = signal<readonly DistrictMap[]>([]);
  /** The control centre's clock minus the browser's clock. */
  #aheadMs = 0;
  /** The latest received state, which is displayed at the next refresh. */
  #known = new Map<string, DistrictNews>();

  /** The offset of each district on the map. */
  readonly places = computed(() => layoutOf(this.#maps.value, this.#given.value));

  /** All districts, worst condition first. */
  readonly shown = computed((): readonly ShownDistrict[] =>
    [...this.districts.value.values()]
      .map((district) => ({
        ...district,
        condition: conditionOf(district, this.nowMs.value),
        ageMs: Math.max(0, this.nowMs.value - (district.seenMs ?? 0)),
      }))
      .sort((one, other) => rankOf(one) - rankOf(other) || byName(one.name, other.name)),
  );

  constructor() {
    setInterval(() => this.#show(), SHOW_MS);
    this.#connect();
  }

  #show(): void {
    batch(() => {
      this.nowMs.value = Date.now() + this.#aheadMs;
      this.districts.value = new Map(this.#known);
      const maps = [...this.#known.values()].flatMap(({ map }) => map ?? []);
      const shown = this.#maps.value;
      const areSame = maps.length === shown.length && maps.every((map, k) => map === shown[k]);
      if (!areSame) this.#maps.value = maps;
    });
  }

  /** Selects the next or previous district in the list. */
  chooseNext(step: 1 | -1): void {
    const names = this.shown.value.map(({ name }) => name);
    const place = names.indexOf(this.chosen.value ?? '');
    const next = place < 0 ? (step > 0 ? 0 : -1) : (place + step) % names.length;
    this.chosen.value = names.at(next);
  }

  #connect(): void {
    const socket = new WebSocket(`ws://${location.host}${STREAM_PATH}`);
    let isFirst = true;
    socket.addEventListener('message', ({ data }: MessageEvent<string>) => {
      this.#hear(JSON.parse(data) as CentreMessage, isFirst);
      isFirst = false;
    });
    socket.addEventListener('close', ({ reason }) => {
      this.trouble.value = reason === '' ? 'Cannot connect to greenwave centre' : reason;
      setTimeout(() => this.#connect(), AGAIN_MS);
    });
  }

  #hear({ nowMs, districts, places, refused, trouble }: CentreMessage, isFirst: boolean): void {
    this.#aheadMs = nowMs - Date.now();
    if (isFirst) this.#known = new Map();
    for (const news of districts) {
      this.#known.set(news.name, withNews(this.#known.get(news.name), news));
    }
    batch(() => {
      if (places) this.#given.value = new Map(Object.entries(places));
      this.refused.value = refused;
      this.trouble.value = trouble ?? undefined;
      if (isFirst) this.#show();
    });
  }
}

const rankOf = ({ condition }: ShownDistrict): number => CONDITIONS.indexOf(condition);

const withNews = (known: DistrictNews | undefined, news: DistrictNews): DistrictNews => ({
  ...known,
  ...news,
  happenings: (news.happenings ?? []).reduce<readonly Happening[]>(
    (list, one) => withHappening(list, one) ?? list,
    known?.happenings ?? [],
  ),
});
