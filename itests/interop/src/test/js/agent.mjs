// Lets a test drive a WAMP library. Reads requests from standard input and writes responses and
// notifications to standard output, one JSON object per line. See Agent.java for the protocol.

import { createInterface } from 'node:readline';

/** The error URI returned by the failing test procedure. */
export const REFUSED = 'com.example.error.refused';

/** A library-independent representation of an ERROR or ABORT from the router. */
export class WampError extends Error {
    constructor(uri, args, kwargs) {
        super(uri);
        this.refusal = { uri, args: args ?? [], kwargs: kwargs ?? {} };
    }
}

/** Sends a notification to the test. */
export function notify(session, kind, fields = {}) {
    write({ news: kind, session, ...fields });
}

/**
 * Serves requests until standard input ends.
 *
 * @param connect opens a session: takes a request, returns an object with a method per operation
 */
export function serve(connect) {
    const sessions = new Map();

    async function perform(request) {
        if (request.op === 'connect') {
            const session = await connect(request);
            sessions.set(request.session, session);
            return session.welcome;
        }
        return sessions.get(request.session)[request.op](request);
    }

    const lines = createInterface({ input: process.stdin });
    lines.on('line', async (line) => {
        const request = toLibrary(JSON.parse(line));
        try {
            write({ id: request.id, value: (await perform(request)) ?? null });
        } catch (e) {
            write({ id: request.id, error: e.refusal ?? { uri: '', args: [describe(e)], kwargs: {} } });
        }
    });
    lines.on('close', () => process.exit(0));
}

function describe(e) {
    return e?.stack ?? e?.error ?? String(e);
}

function write(message) {
    process.stdout.write(JSON.stringify(toTest(message)) + '\n');
}

function toLibrary(value) {
    if (typeof value?.$bytes === 'string') {
        return Buffer.from(value.$bytes, 'base64');
    }
    return map(value, toLibrary);
}

function toTest(value) {
    if (ArrayBuffer.isView(value)) {
        return { $bytes: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64') };
    }
    if (typeof value === 'bigint') {
        return Number(value);
    }
    return map(value, toTest);
}

function map(value, convert) {
    if (Array.isArray(value)) {
        return value.map(convert);
    }
    if (value !== null && typeof value === 'object') {
        return Object.fromEntries(Object.entries(value).map(([key, v]) => [key, convert(v)]));
    }
    return value;
}
