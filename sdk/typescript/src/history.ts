import { hasUri, type WampError } from './messages.js';
import type { HistoryOptions } from './options.js';
import { HISTORY_GAP, retry } from './retry.js';
import type { Scope } from './scope.js';

/** Keeps a page of the latest events, which the router limits only at 1 MiB, short enough for a slow link. */
const MAX_LATEST_PER_PAGE = 100;

type Page<Event> = { events: Event[]; position: string; earlier?: string; truncated?: boolean };

/** Yields the events that `read` gets from `wamp.history.read`, until the scope ends. */
export async function* readHistory<Event>(
  scope: Scope,
  read: (kwargs: object) => Promise<Page<Event>>,
  { match, after, start, last, onGap, onTruncated }: HistoryOptions,
  onError: (error: unknown) => void,
): AsyncGenerator<Event & { position?: string }, void> {
  try {
    while (!scope.reason) {
      let page: Page<Event>;
      let needsState = !after;
      try {
        if (after) page = await read({ match, after });
        else if (last) page = await readLatest((kwargs) => read({ match, start, ...kwargs }), last, onGap);
        else page = await read({ match, start, last });
      } catch (error) {
        if (onGap === 'fail' || !hasUri(error, HISTORY_GAP)) throw error;
        const { oldest, position } = (error as WampError).kwargs;
        page = { events: [], position: String(onGap === 'skip' ? oldest : position) };
        needsState = true;
      }
      if (page.truncated) onTruncated?.();
      // The position is older than the state, so that no change falls between them.
      if (needsState && typeof onGap === 'object') await retry(scope, () => onGap.reload(), onError);
      for (const event of page.events) {
        if (scope.reason) return;
        // Only pages have positions, and that of this page would skip its remaining events.
        yield { ...event, position: event === page.events.at(-1) ? page.position : after ?? page.earlier };
      }
      after = page.position;
    }
  } catch (error) {
    if (!scope.reason) throw error;
  } finally {
    scope.end();
  }
}

/** Reads backward until it has `count` events or none is left, and returns them as one page. */
async function readLatest<Event>(
  read: (kwargs: object) => Promise<Page<Event>>, count: number, onGap: HistoryOptions['onGap'],
): Promise<Page<Event>> {
  const pages: Page<Event>[] = []; // oldest first
  let before: string | undefined;
  do {
    const page = await read({ last: Math.min(count, MAX_LATEST_PER_PAGE), before }).catch((error): Page<Event> => {
      if (onGap === 'fail' || !hasUri(error, HISTORY_GAP)) throw error;
      const { position, earlier } = error.kwargs;
      // Events from before a gap could undo changes that a reloaded state already has.
      return onGap === 'skip' && earlier ? { events: [], position, earlier } : { events: [], position, truncated: true };
    });
    pages.unshift(page);
    count -= page.events.length;
    before = page.earlier;
  } while (count > 0 && before && !pages[0].truncated);
  return {
    events: pages.flatMap(({ events }) => events),
    position: pages.at(-1)!.position,
    earlier: pages.find(({ events }) => events.length > 0)?.earlier,
    truncated: pages[0].truncated,
  };
}
