// The traffic reports, which cover all nodes.

import { api } from './api.js';
import { ALL_REALMS, realmPath } from './realms.js';
import { Resource } from './resource.js';

const SEARCH_DELAY_MS = 250;

/** A report that the router filters and sorts. */
export class Report extends Resource {
  query;
  #searchTimer;

  /** @param query the initial parameters; empty ones are not sent */
  constructor(target, query = {}) {
    super(() => api.get(target, Object.fromEntries(Object.entries(this.query).filter(([, value]) => value))));
    this.query = query;
  }

  change(changes) {
    this.query = { ...this.query, ...changes };
    this.load();
  }

  setSearch(text) {
    clearTimeout(this.#searchTimer);
    this.#searchTimer = setTimeout(() => this.change({ search: text.trim() }), SEARCH_DELAY_MS);
  }
}

export function trafficPath(realm) {
  return realm === ALL_REALMS ? '/traffic' : `${realmPath(realm)}/traffic`;
}
