// The topics that have members, and the members and latest events of one topic.

import { api, path, tenantRealm } from '../core/api.js';
import { dateTime, integer } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { PagedList, Resource } from '../core/resource.js';
import { link, navigate } from '../core/router.js';
import { html, nothing } from '../core/view.js';
import { alert, button, card, emptyState, loaded, mono, truncated, wrapped } from '../ui/elements.js';
import { confirmDialog, formDialog } from '../ui/overlays.js';
import { pagedTable, searchBox, table } from '../ui/table.js';

const MAX_VALUE_LENGTH = 500;

const roomPath = (realm, topic) => realmPath(realm) + path`/rooms/${topic}`;

function value(content) {
  const text = JSON.stringify(content);
  return wrapped(mono(text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text));
}

const MEMBERS = {
  key: (member) => member.authid,
  columns: [
    { title: 'User', cell: (member) => truncated(member.authid) },
    { title: 'Entered', cell: (member) => dateTime(member.time) },
    { title: 'Data', cell: (member) => value(member.data) },
  ],
  empty: emptyState('people', 'No members'),
};

const EVENTS = {
  key: (event) => event.publication,
  columns: [
    { title: 'Time', cell: (event) => dateTime(event.timestamp) },
    { title: 'Arguments', cell: (event) => value(event.args) },
    { title: 'Keyword arguments', cell: (event) => value(event.kwargs) },
  ],
  empty: emptyState('inbox', 'No events'),
};

function latestEvents({ events, is_recorded: isRecorded, truncated: isTruncated }) {
  return isRecorded ? html`
    ${table(events.toReversed(), EVENTS)}
    ${isTruncated ? alert('Older events may have been evicted from the log, or lost.', 'warning') : nothing}`
    : emptyState('clock-history', 'Not recorded', 'No history rule of the realm covers this topic.');
}

function openRoom(realm) {
  formDialog({
    title: 'Open a room',
    text: 'A room without members is not listed, but can have events.',
    submitLabel: 'Open',
    fields: [{ name: 'topic', label: 'Topic', isRequired: true }],
    action: async ({ topic }) => {
      navigate('room', { realm, topic });
      return `Opened ${topic}.`;
    },
  });
}

function clear(realm, topic) {
  confirmDialog('Clear room', `The recorded and retained events of ${topic} will become unreadable on all nodes.`, async () => {
    await api.delete(`${roomPath(realm, topic)}/events`);
    return `Cleared the events of ${topic}.`;
  });
}

export const roomsPage = {
  id: 'rooms',
  title: 'Rooms',
  icon: 'people',
  description: 'The topics that users have entered.',
  isPerRealm: true,
  prefersTenant: true,
  open({ realm }) {
    const rooms = new PagedList((query) => api.get(`${realmPath(realm)}/rooms`, query), 'topic');
    const spec = {
      key: (room) => room.topic,
      columns: [
        { title: 'Topic', cell: ({ topic }) => html`<a href=${link('room', { realm, topic })}>${mono(topic)}</a>` },
        { title: 'Members', isNumeric: true, cell: (room) => integer(room.members) },
      ],
      empty: emptyState('people', 'No rooms', 'A topic is listed while a client has entered it with wamp.presence.enter.'),
    };
    return {
      resources: [rooms],
      isLive: true,
      actions: () => button('Open a room', 'box-arrow-in-right', () => openRoom(realm), 'default'),
      view: () => card('Rooms with members', pagedTable(rooms, spec), searchBox('Search by topic', '', (text) => rooms.setSearch(text))),
    };
  },
};

export const roomPage = {
  id: 'room',
  parent: 'rooms',
  title: 'Room',
  open({ realm, topic }) {
    const members = new PagedList((query) => api.get(`${roomPath(realm, topic)}/members`, query), 'authid');
    const events = new Resource(() => api.get(`${roomPath(realm, topic)}/events`));
    return {
      title: topic,
      description: `A room in ${realm}.`,
      // The events are read without the realm's grants, so they are not for its own administrators.
      resources: tenantRealm() ? [members] : [members, events],
      isLive: true,
      actions: () => (events.data?.is_recorded ? button('Clear room', 'trash', () => clear(realm, topic), 'default') : nothing),
      view: () => html`
        ${card('Members', pagedTable(members, MEMBERS))}
        ${tenantRealm() ? nothing : card('Latest events', loaded(events, latestEvents))}`,
    };
  },
};
