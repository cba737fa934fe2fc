// Views of the reports that are gathered from all nodes.

import { withMasterAlias } from '../core/api.js';
import { integer, sentence } from '../core/format.js';
import { ALL_REALMS } from '../core/realms.js';
import { html, nothing } from '../core/view.js';
import { alert, card, loaded } from './elements.js';
import { noMatches, searchBox, table } from './table.js';

export function unansweredWarning({ unanswered_nodes: nodes }) {
  return nodes?.length ? alert(`This data is incomplete: ${nodes.join(', ')} did not answer.`, 'warning') : nothing;
}

/** Returns a description of where a row comes from, with its realm if several are shown. */
export function origin(shownRealm, { realm, node }) {
  return [shownRealm === ALL_REALMS && withMasterAlias(realm), node].filter(Boolean).join(' on ');
}

function kindPicker(report, kinds) {
  return html`
    <select class="form-select w-auto" aria-label="Kind" @change=${(event) => report.change({ kind: event.target.value })}>
      <option value="">All kinds</option>
      ${Object.entries(kinds).map(([kind, label]) => html`
        <option .value=${kind} ?selected=${kind === report.query.kind}>${sentence(label)}</option>`)}
    </select>`;
}

/**
 * Renders a Report as a card with a table.
 *
 * @param spec as for table(), with a title, the member that has the rows, the label of the search box
 *   and optionally the labels of the kinds to choose from
 */
export function reportCard(report, { title, member, searchLabel, kinds, ...spec }) {
  const { sort, search, kind, limit } = report.query;
  const content = (data) => html`
    ${unansweredWarning(data)}
    ${table(data[member], {
      ...spec,
      empty: search || kind ? noMatches() : spec.empty,
      sort,
      onSort: (key) => report.change({ sort: key }),
    })}
    ${data[member].length < limit ? nothing : html`
      <div class="card-footer text-body-secondary">Only the first ${integer(limit)} are shown.</div>`}`;
  return card(title, loaded(report, content), html`
    ${kinds ? kindPicker(report, kinds) : nothing}
    ${searchLabel ? searchBox(searchLabel, search ?? '', (text) => report.setSearch(text)) : nothing}`);
}
