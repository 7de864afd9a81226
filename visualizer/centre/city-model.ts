/**
 * What the page of the centre knows and shows: the districts, which one is chosen, and how the
 * connection is. A lost connection is opened again, and its first message has everything.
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

/** How long until a lost connection is opened again. In milliseconds. */
const AGAIN_MS = 1_000;
/** How often the page changes: all ages do, so everything else waits for them. In milliseconds. */
const SHOW_MS = 1_000;

export interface ShownDistrict extends DistrictNews {
  readonly condition: Condition;
  readonly ageMs: number;
}

export class CityModel {
  readonly districts = signal<ReadonlyMap<string, DistrictNews>>(new Map());
  readonly chosen = signal<string | undefined>(undefined);
  /** Why the page may not show the present. */
  readonly trouble = signal<string | undefined>('Connecting …');
  readonly refused = signal<CentreMessage['refused']>(undefined);
  readonly nowMs = signal(Date.now());
  readonly #given = signal<ReadonlyMap<string, Place>>(new Map());
  readonly #maps = signal<readonly DistrictMap[]>([]);
  /** How far the clock of the centre is ahead of this browser's. */
  #aheadMs = 0;
  /** What is known already, and shown with the next change. */
  #known = new Map<string, DistrictNews>();

  /** Where each district stands. */
  readonly places = computed(() => layoutOf(this.#maps.value, this.#given.value));

  /** All districts, the worst first. */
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

  /** Chooses the next district in the order of the list, or the one before. */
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
      this.trouble.value = reason === '' ? 'greenwave centre does not answer' : reason;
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
