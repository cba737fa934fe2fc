import { hasUri, type WampError } from './messages.js';
import type { HistoryOptions } from './options.js';
import { HISTORY_GAP, retry } from './retry.js';
import type { Scope } from './scope.js';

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
        page = await read(after ? { match, after } : { match, start, last });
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
