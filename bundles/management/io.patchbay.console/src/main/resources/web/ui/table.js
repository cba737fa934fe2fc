import { plural } from '../core/format.js';
import { html, nothing, repeat, update } from '../core/view.js';
import { card, emptyState, icon, loaded } from './elements.js';

const FILTERED_PAGE_SIZE = 100;

/**
 * Renders a table.
 *
 * @param spec.columns objects with a title, a cell function and optionally isNumeric and a sortKey
 * @param spec.key identifies a row, so that a refresh never moves a button to another row
 * @param spec.actions optionally returns the buttons of a row
 * @param spec.empty the template for a table without rows
 * @param spec.sort the sortKey by which the rows are in descending order; onSort receives another
 * @param spec.isDense whether to save width for many columns
 */
export function table(rows, { columns, key, actions, empty, sort, onSort, isDense }) {
  if (rows.length === 0) {
    return empty;
  }
  const alignment = (column) => (column.isNumeric ? 'numeric' : '');
  const heading = ({ title, sortKey }) => (sortKey ? html`
    <button type="button" class="sort" @click=${() => onSort(sortKey)}>
      ${title} ${icon(sortKey === sort ? 'caret-down-fill' : 'chevron-expand')}
    </button>` : title);
  return html`
    <div class="table-responsive" tabindex="0">
      <table class="table table-hover ${isDense ? 'dense' : ''}">
        <thead>
          <tr>
            ${columns.map((column) => html`
              <th scope="col" class=${alignment(column)} aria-sort=${sort && column.sortKey === sort ? 'descending' : nothing}>
                ${heading(column)}
              </th>`)}
            ${actions ? html`<th scope="col"><span class="visually-hidden">Actions</span></th>` : nothing}
          </tr>
        </thead>
        <tbody>
          ${repeat(rows, key, (row) => html`
            <tr>
              ${columns.map((column) => html`
                <td class=${alignment(column)} data-title=${column.title}>${column.cell(row)}</td>`)}
              ${actions ? html`<td class="row-actions">${actions(row)}</td>` : nothing}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

export function searchBox(label, initialText, onInput) {
  return html`
    <div class="search">
      ${icon('search')}
      <input type="search" class="form-control" aria-label=${label} placeholder=${label}
        value=${initialText} @input=${(event) => onInput(event.target.value)}>
    </div>`;
}

export function noMatches() {
  return emptyState('search', 'No matches', 'Try another search term.');
}

function pager(pageIndex, hasNext, onPrevious, onNext) {
  return hasNext || pageIndex > 0 ? html`
    <div class="card-footer pager">
      <span class="text-body-secondary">Page ${pageIndex + 1}</span>
      <button type="button" class="btn btn-default btn-sm" ?disabled=${pageIndex === 0} @click=${onPrevious}>Previous</button>
      <button type="button" class="btn btn-default btn-sm" ?disabled=${!hasNext} @click=${onNext}>Next</button>
    </div>` : nothing;
}

/** Renders a PagedList as a table with buttons for the adjacent pages. */
export function pagedTable(list, spec) {
  return loaded(list, ({ rows, hasNext, cursors }) => html`
    ${table(rows, list.search ? { ...spec, empty: noMatches() } : spec)}
    ${pager(cursors.length, hasNext, () => list.previous(), () => list.next())}`);
}

/**
 * Returns a view of a complete list, which is searched and paginated in the browser.
 *
 * @param spec as for table(), with the noun for a row and text(row), which is searched
 */
export function filteredTable(resource, { noun, text, ...spec }) {
  const state = { search: '', pageIndex: 0 };
  const change = (changes) => {
    Object.assign(state, changes);
    update();
  };
  const content = (all) => {
    const rows = all.filter((row) => text(row).toLowerCase().includes(state.search));
    const { pageIndex } = state;
    const end = (pageIndex + 1) * FILTERED_PAGE_SIZE;
    return html`
      ${table(rows.slice(end - FILTERED_PAGE_SIZE, end), state.search ? { ...spec, empty: noMatches() } : spec)}
      ${pager(pageIndex, end < rows.length,
        () => change({ pageIndex: pageIndex - 1 }), () => change({ pageIndex: pageIndex + 1 }))}`;
  };
  return () => card(
    resource.data ? plural(resource.data.length, noun) : `All ${noun}s`,
    loaded(resource, content),
    searchBox(`Search ${noun}s`, '', (input) => change({ search: input.trim().toLowerCase(), pageIndex: 0 })));
}
