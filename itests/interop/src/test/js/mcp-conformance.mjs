// Runs the MCP conformance suite. It cannot log in, so a proxy adds the token to its requests.
// Usage: mcp-conformance.mjs ENDPOINT. Exits with the status of the suite.
import { once } from 'node:events';
import http from 'node:http';
import { register } from 'node:module';

const endpoint = new URL(process.argv[2]);
const login = await fetch(new URL('/auth/oauth/token', endpoint), {
    method: 'POST',
    body: new URLSearchParams({ grant_type: 'client_credentials', client_id: 'suite', client_secret: 'suite-secret' }),
});
const authorization = `Bearer ${(await login.json()).access_token}`;

const proxy = http.createServer((request, response) => {
    const forwarded = http.request(endpoint, { method: request.method, headers: { ...request.headers, authorization } });
    forwarded.on('response', upstream => {
        response.writeHead(upstream.statusCode, upstream.headers).flushHeaders();
        upstream.pipe(response);
    });
    forwarded.on('error', () => response.destroy());
    response.on('close', () => forwarded.destroy());
    request.pipe(forwarded);
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');

// The suite imports fs.globSync, which Node 20 lacks, but needs it only for another command.
const moduleOf = source => `data:text/javascript,${encodeURIComponent(source)}`;
const fs = moduleOf('export * from "node:fs"; export const globSync = undefined;');
register(moduleOf(`export const resolve = (name, context, next) =>
    next(name === 'fs' && context.parentURL.endsWith('/conformance/dist/index.js') ? "${fs}" : name, context);`));

process.argv.splice(2, Infinity, 'server', '--suite', 'all',
    '--url', `http://127.0.0.1:${proxy.address().port}/mcp`,
    '--expected-failures', 'src/test/resources/mcp/not-announced.yml');
await import('@modelcontextprotocol/conformance/dist/index.js');
