// One session: its traffic, subscriptions, registrations and failures.

import { api, path } from '../core/api.js';
import { bytes, compact, duration, integer, plural } from '../core/format.js';
import { Resource } from '../core/resource.js';
import { navigate } from '../core/router.js';
import { Report, trafficPath } from '../core/traffic.js';
import { html, nothing } from '../core/view.js';
import { alert, badge, button, card, emptyState, figures, loaded, mono } from '../ui/elements.js';
import { reportCard } from '../ui/report.js';
import { table } from '../ui/table.js';
import { failureTable } from './failures.js';
import { endSession, showSession } from './routing.js';

function entries(noun, uriTitle, rows, count) {
  const title = rows.length < count ? `${integer(rows.length)} of ${plural(count, noun)}` : plural(count, noun);
  return card(title, table(rows, {
    key: (row) => row.id,
    columns: [{ title: uriTitle, cell: (row) => mono(row.uri) }, { title: 'Match', cell: (row) => badge(row.match) }],
    empty: emptyState('inbox', `No ${noun}s`),
  }));
}

function activity(row) {
  return html`
    ${row.paused ? alert('The router does not read from this session, because a receiver of its messages is slow.', 'warning') : nothing}
    ${figures([
      { label: 'Messages in/s', value: compact(row.rate_in),
        note: `${bytes(row.byte_rate_in)}/s; ${integer(row.messages_in)} in total, ${bytes(row.bytes_in)}` },
      { label: 'Messages out/s', value: compact(row.rate_out),
        note: `${bytes(row.byte_rate_out)}/s; ${integer(row.messages_out)} in total, ${bytes(row.bytes_out)}` },
      { label: 'Queue', value: bytes(row.queue_bytes), note: `${integer(row.dropped)} dropped` },
      { label: 'Pending calls', value: integer(row.pending_calls), note: plural(row.pending_invocations, 'pending invocation') },
      { label: 'Age', value: duration(row.age), note: row.agent },
    ])}
    <div class="columns">
      ${entries('subscription', 'Topic', row.subscriptions, row.subscription_count)}
      ${entries('registration', 'Procedure', row.registrations, row.registration_count)}
    </div>`;
}

export const sessionPage = {
  id: 'session',
  parent: 'sessions',
  title: 'Session',
  open({ realm, id }) {
    const session = new Resource(() => api.get(trafficPath(realm) + path`/sessions/${id}`));
    const failures = new Report(`${trafficPath(realm)}/failures`, { search: id, limit: 20 });
    const hasEnded = () => session.error?.status === 404;
    const failureSpec = failureTable(realm);
    return {
      title: `Session ${id}`,
      get description() {
        const row = session.data;
        return row && `${row.authid} (${row.authrole}) in ${realm}, from ${row.address} over ${row.transport}, on node ${row.node}`;
      },
      resources: [session, failures],
      isLive: true,
      actions: () => (session.data && !hasEnded() ? html`
        ${session.data.internal ? nothing : html`
          ${button('Details', 'info-circle', () => showSession(realm, session.data), 'default')}
          ${button('End session', 'x-circle', () => endSession(realm, session.data), 'default')}`}
        ${button('Trace', 'activity', () => navigate('trace', { realm, session: id }))}` : nothing),
      view: () => html`
        ${hasEnded() ? alert(`This session has ended, or its node does not answer: ${session.error.message}.`, 'warning') : loaded(session, activity)}
        ${failures.data?.failures.length ? reportCard(failures, failureSpec) : nothing}`,
    };
  },
};
