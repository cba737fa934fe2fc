// Uses an MCP endpoint with the official client, which finds the authorization server by itself.
// Usage: mcp-client.mjs ENDPOINT ETC_DIRECTORY SCENARIO. Exits with an error if a check fails.
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { ClientCredentialsProvider } from '@modelcontextprotocol/sdk/client/auth-extensions.js';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js';
import { ResourceUpdatedNotificationSchema } from '@modelcontextprotocol/sdk/types.js';

const [endpoint, etc, scenario] = process.argv.slice(2);
// The realm's quota. It has room for the sessions that the conformance suite leaves open.
const USER_SESSIONS_MAX = 40;
const INITIALIZE = { method: 'initialize', params: { protocolVersion: '2025-11-25' } };

async function connect(user) {
    const expectedIssuer = new URL('/auth', endpoint).href;
    const authProvider = new ClientCredentialsProvider({ clientId: user, clientSecret: `${user}-secret`, expectedIssuer });
    const transport = new StreamableHTTPClientTransport(new URL(endpoint), { authProvider });
    const client = new Client({ name: 'test', version: '1' });
    await client.connect(transport);
    return { client, transport, token: authProvider.tokens().access_token };
}

function send(token, session, message) {
    return fetch(endpoint, {
        method: message ? 'POST' : 'GET',
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', 'mcp-session-id': session },
        body: message && JSON.stringify({ jsonrpc: '2.0', id: 1, ...message }),
    });
}

const scenarios = {
    async tools() {
        const { client, transport } = await connect('ann');
        const { tools } = await client.listTools();
        assert.deepEqual(tools.map(tool => tool.name), ['shop.audit', 'shop.await_interrupt', 'shop.buy', 'shop.total']);
        await assert.rejects(client.callTool({ name: 'test_simple_text' }), /the tool is unknown/);

        const total = await client.callTool({ name: 'shop.total', arguments: { '@args': [20, 25], discount: 3 } });
        assert.deepEqual(total.structuredContent, { '@args': [42] });
        const invalid = await client.callTool({ name: 'shop.total', arguments: { discount: 'all' } });
        assert.equal(invalid.isError, true);
        assert.match(invalid.content[0].text, /^wamp.error.invalid_argument.*\/kwargs\/discount/);

        // DiscountInterceptor replaces or rejects these calls.
        const withCoupon = coupon => client.callTool({ name: 'shop.total', arguments: { '@args': [52], coupon } });
        assert.deepEqual((await withCoupon('ann')).structuredContent, { '@args': [42] });
        assert.match((await withCoupon('bob')).content[0].text, /^shop.error.coupon/);

        const abort = new AbortController();
        const onprogress = ({ message }) => abort.abort(message);
        await assert.rejects(client.callTool({ name: 'shop.audit' }, undefined, { signal: abort.signal, onprogress }), /started/);
        assert.deepEqual((await client.callTool({ name: 'shop.await_interrupt' })).structuredContent, { '@args': [true] });
        await transport.terminateSession();
    },

    async resources() {
        const { client, transport } = await connect('ann');
        const { resourceTemplates: [{ uriTemplate }, ...others] } = await client.listResourceTemplates();
        assert.deepEqual([...others, ...(await client.listResources()).resources], []);
        const [own, foreign] = ['ann', 'bob'].map(user => ({ uri: uriTemplate.replace('{p1}', user) }));
        const buy = (user, item) => client.callTool({ name: 'shop.buy', arguments: { user, item } });
        const read = async cart => JSON.parse((await client.readResource(cart)).contents[0].text).item;

        await Promise.all([buy('ann', 'milk'), buy('bob', 'beer')]);
        assert.deepEqual(await Promise.all([read(own), read(own)]), ['milk', 'milk']);
        await assert.rejects(read(foreign), { code: -32002 });

        const updated = new Promise(resolve => client.setNotificationHandler(ResourceUpdatedNotificationSchema, resolve));
        await client.subscribeResource(own);
        await buy('ann', 'tea');
        assert.deepEqual((await updated).params, own);
        assert.equal(await read(own), 'tea');
        await transport.terminateSession();
    },

    async access() {
        const [ann, bob] = [await connect('ann'), await connect('bob')];
        const streams = [];
        let session;
        while (streams.length < USER_SESSIONS_MAX - 1) {
            session = (await send(bob.token, '', INITIALIZE)).headers.get('mcp-session-id');
            streams.push(await send(bob.token, session));
            assert.equal(streams.at(-1).status, 200);
        }
        assert.equal((await send(bob.token, '', INITIALIZE)).status, 429);
        assert.equal((await send(ann.token, session, { method: 'ping' })).status, 404);
        assert.equal((await send(bob.token.slice(0, -8) + 'AAAAAAAA', session, { method: 'ping' })).status, 401);

        await fetch(new URL('/auth/oauth/revoke', endpoint), {
            method: 'POST',
            body: new URLSearchParams({ token: bob.token, client_id: 'bob', client_secret: 'bob-secret' }),
        });
        assert.equal((await send(bob.token, session, { method: 'ping' })).status, 401);
        await Promise.all(streams.map(stream => stream.text()));
        // The client gets a new token and keeps its session.
        await bob.client.ping();
        await ann.transport.terminateSession();
    },

    async jwt() {
        const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
        const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
        const server = http.createServer((request, response) => response.end(keys));
        await once(server.listen(0, '127.0.0.1'), 'listening');
        const iss = `http://127.0.0.1:${server.address().port}`;
        writeFileSync(`${etc}/../issuer`, [`issuer = ${iss}`, `jwks.url = ${iss}/keys`, `audience = ${endpoint}, other`,
            'realms = com.example.shop', 'roles.claim = roles', 'timeout = 8s'].join('\n'));
        renameSync(`${etc}/../issuer`, `${etc}/io.patchbay.auth.jwt-test.cfg`);
        const tokenFor = aud => {
            const claims = { iss, aud, sub: 'eve', roles: ['clerks'], exp: Math.floor(Date.now() / 1000) + 600 };
            const text = [{ alg: 'RS256' }, claims].map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
            return `${text}.${sign('sha256', Buffer.from(text), privateKey).toString('base64url')}`;
        };

        let response;
        while (!(response = await send(tokenFor(endpoint), '', INITIALIZE)).ok) {
            await setTimeout(200); // until the router has read the file
        }
        const session = response.headers.get('mcp-session-id');
        const call = { method: 'tools/call', params: { name: 'shop.total', arguments: { '@args': [1, 2] } } };
        const { result } = await (await send(tokenFor(endpoint), session, call)).json();
        assert.deepEqual(result.structuredContent, { '@args': [3] });
        assert.equal((await send(tokenFor('other'), session, call)).status, 401);
    },
};

await scenarios[scenario]();
process.exit(0);
