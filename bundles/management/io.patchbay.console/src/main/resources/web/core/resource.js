import { update } from './view.js';

const PAGE_SIZE = 25;
const SEARCH_DELAY_MS = 250;

/** Data that is loaded asynchronously. It keeps the last data if a later load fails. */
export class Resource {
  data;
  error = null;
  #loader;
  #latestLoad = 0;
  #isLoading = false;

  constructor(loader) {
    this.#loader = loader;
  }

  /** Loads the data. The responses to earlier loads are ignored. */
  async load() {
    const load = ++this.#latestLoad;
    this.#isLoading = true;
    let result;
    try {
      result = { data: await this.#loader(), error: null };
    } catch (error) {
      result = { error };
    }
    if (load === this.#latestLoad) {
      Object.assign(this, result);
      this.#isLoading = false;
      update();
    }
  }

  /** Loads the data unless a load is pending, so that polling cannot overload a slow router. */
  async poll() {
    if (!this.#isLoading) {
      await this.load();
    }
  }
}

/** One page of a list that the router searches and paginates. Its data has rows and hasNext. */
export class PagedList extends Resource {
  search;
  #cursorKey;
  #searchTimer;

  /**
   * @param fetchPage receives the query parameters limit, after and search
   * @param cursorKey the property of a row after which the next page starts
   * @param hasLargeRows whether the router also limits a page in bytes, so that a short one need not be the last
   */
  constructor(fetchPage, cursorKey, search = '', { hasLargeRows = false } = {}) {
    super(async () => {
      const { cursors } = this;
      const query = { limit: PAGE_SIZE + 1, after: cursors.at(-1), search: this.search || null };
      const rows = await fetchPage(query);
      const hasNext = rows.length > PAGE_SIZE || (hasLargeRows && rows.length > 0
        && (await fetchPage({ ...query, limit: 1, after: rows.at(-1)[cursorKey] })).length > 0);
      return { rows: rows.slice(0, PAGE_SIZE), hasNext, cursors };
    });
    this.search = search;
    this.cursors = [];
    this.#cursorKey = cursorKey;
  }

  setSearch(text) {
    clearTimeout(this.#searchTimer);
    this.#searchTimer = setTimeout(() => {
      this.search = text.trim();
      this.#show([]);
    }, SEARCH_DELAY_MS);
  }

  next() {
    this.#show([...this.data.cursors, this.data.rows.at(-1)[this.#cursorKey]]);
  }

  previous() {
    this.#show(this.data.cursors.slice(0, -1));
  }

  #show(cursors) {
    this.cursors = cursors;
    this.load();
  }
}
