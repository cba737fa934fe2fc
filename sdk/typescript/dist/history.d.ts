import type { HistoryOptions } from './options.js';
import type { Scope } from './scope.js';
type Page<Event> = {
    events: Event[];
    position: string;
    earlier?: string;
    truncated?: boolean;
};
/** Yields the events that `read` gets from `wamp.history.read`, until the scope ends. */
export declare function readHistory<Event>(scope: Scope, read: (kwargs: object) => Promise<Page<Event>>, { match, after, start, last, onGap, onTruncated }: HistoryOptions, onError: (error: unknown) => void): AsyncGenerator<Event & {
    position?: string;
}, void>;
export {};
