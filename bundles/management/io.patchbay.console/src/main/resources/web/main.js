// Starts the console, opens the page of the current location and refreshes its data.
//
// A page has an id, a title, a description, an icon, optionally isPerRealm, allowsAllRealms and
// prefersTenant, and open(params). That function returns an instance with the resources to load,
// view() and optionally actions().

import { MASTER_ALIAS, MASTER_REALM, currentLogin, loginEvents, tenantRealm } from './core/api.js';
import { monitor, otherNodes } from './core/monitor.js';
import { ALL_REALMS, defaultRealm, realms, selectRealm } from './core/realms.js';
import { currentLocation } from './core/router.js';
import { applyTheme } from './core/theme.js';
import { html, mount, update } from './core/view.js';
import { apisPage } from './pages/apis.js';
import { auditPage } from './pages/audit.js';
import { bridgesPage } from './pages/bridges.js';
import { bundlesPage, featuresPage } from './pages/bundles.js';
import { clusterPage } from './pages/cluster.js';
import { contractsPage } from './pages/contracts.js';
import { failuresPage } from './pages/failures.js';
import { grantsPage, sourcesPage } from './pages/grants.js';
import { historyPage } from './pages/history.js';
import { loginView } from './pages/login.js';
import { logLevelsPage } from './pages/log-levels.js';
import { mappingPage } from './pages/mapping.js';
import { overviewPage } from './pages/overview.js';
import { permissionsPage } from './pages/permissions.js';
import { playgroundPage } from './pages/playground.js';
import { realmsPage } from './pages/realms.js';
import { registrationsPage, sessionsPage, subscriptionsPage } from './pages/routing.js';
import { relaysPage } from './pages/relays.js';
import { roomPage, roomsPage } from './pages/rooms.js';
import { sessionPage } from './pages/session.js';
import { topSessionsPage, topUrisPage } from './pages/top.js';
import { tracePage } from './pages/trace.js';
import { trafficPage } from './pages/traffic.js';
import { groupsPage, usersPage } from './pages/users.js';
import { emptyState } from './ui/elements.js';
import { actionEvents, closeDialog, overlays } from './ui/overlays.js';
import { shell } from './ui/shell.js';

const POLL_INTERVAL_MS = 2000;

/** The entries of the menu. Each shows its pages as tabs, and is named after the first. */
const SECTIONS = {
  Monitoring: [[overviewPage], [trafficPage, topSessionsPage, topUrisPage], [failuresPage, tracePage], [clusterPage]],
  Routing: [[sessionsPage, registrationsPage, subscriptionsPage], [roomsPage], [historyPage], [playgroundPage]],
  'Access control': [[realmsPage], [usersPage, groupsPage], [grantsPage, sourcesPage, permissionsPage]],
  Integration: [[apisPage, contractsPage], [bridgesPage, relaysPage]],
  System: [[bundlesPage, featuresPage], [auditPage, logLevelsPage]],
};
const PAGES = [...Object.values(SECTIONS).flat(2), mappingPage, roomPage, sessionPage];
const NOT_FOUND = {
  title: 'Page not found',
  open: () => ({ view: () => emptyState('signpost-split', 'There is no such page', 'Choose one from the menu.') }),
};

/** The page, its realm and its instance; null while the login form is shown. */
let current = null;

const resources = () => current?.instance?.resources ?? [];

/** A tenant's administrator gets only the pages of their realm. */
const isAvailable = (page) => !tenantRealm() || page.isPerRealm || [roomPage, sessionPage].includes(page);

function menu() {
  const available = (entries) => entries.map((pages) => pages.filter(isAvailable)).filter((pages) => pages.length > 0);
  const sections = Object.entries(SECTIONS).map(([section, entries]) => [section, available(entries)]);
  return Object.fromEntries(sections.filter(([, entries]) => entries.length > 0));
}

function findPage(id) {
  const page = PAGES.find((candidate) => candidate.id === id) ?? NOT_FOUND;
  return isAvailable(page) ? page : trafficPage;
}

async function realmOf(page, requested) {
  if (tenantRealm()) {
    return tenantRealm();
  }
  await realms.load();
  const isSpecific = requested && requested !== ALL_REALMS;
  if (isSpecific) {
    return selectRealm(requested === MASTER_ALIAS ? MASTER_REALM : requested);
  }
  return page.allowsAllRealms ? ALL_REALMS : defaultRealm(page.prefersTenant);
}

async function openPage() {
  closeDialog();
  const { page: id, params } = currentLocation();
  const page = findPage(id);
  const opened = currentLogin() && { page };
  current = opened;
  document.title = `${opened ? page.title : 'Log in'} · Patchbay`;
  if (!opened) {
    return;
  }
  if (page.isPerRealm) {
    opened.realm = await realmOf(page, params.realm);
    if (current !== opened) {
      return;
    }
  }
  opened.instance = page.open({ ...params, realm: opened.realm ?? params.realm });
  resources().forEach((resource) => resource.load());
  update();
}

function pollMonitor() {
  if (current && !tenantRealm()) {
    monitor.poll();
    if (!document.hidden && otherNodes.error?.status !== 403) {
      otherNodes.poll();
    }
  }
}

/** Polls live resources, and others only until they load. A denial is final, since it is logged. */
function poll() {
  pollMonitor();
  if (!document.hidden) {
    resources()
      .filter((resource) => resource.error?.status !== 403)
      .filter((resource) => current.instance.isLive || resource.error?.status === 0)
      .forEach((resource) => resource.poll());
  }
}

function start() {
  openPage();
  pollMonitor();
}

addEventListener('hashchange', () => {
  openPage();
  document.querySelector('main')?.focus();
  scrollTo(0, 0);
});
loginEvents.addEventListener('change', () => {
  realms.data = undefined;
  otherNodes.error = null;
  start();
});
actionEvents.addEventListener('change', () => resources().forEach((resource) => resource.load()));
setInterval(poll, POLL_INTERVAL_MS);
applyTheme();
start();
mount(() => html`${current ? shell(menu(), current) : loginView()}${overlays()}`);
