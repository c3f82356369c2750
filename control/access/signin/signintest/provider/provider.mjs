// A provider of OpenID Connect on loopback, which signs in whom the test names: see signintest.go.
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:http';

/** What the test has asked for last. */
let now = { person: {}, keys: 1, behind: 0 };
const clock = Date.now;
Date.now = () => clock() - now.behind * 1000;
const { default: Provider } = await import('oidc-provider');

/**
 * Returns a new signing key as a JSON Web Key. It is read back from its PEM form: Node 20 deadlocks if it
 * collects the job that generated a key while that same key is being exported.
 */
function signingKey() {
	const { privateKey } = generateKeyPairSync('rsa', {
		modulusLength: 2048,
		publicKeyEncoding: { type: 'spki', format: 'pem' },
		privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
	});
	return { ...createPrivateKey(privateKey).export({ format: 'jwk' }), use: 'sig' };
}

function make() {
	const made = new Provider(issuer, {
		clients: [{ client_id: 'suodi', client_secret: 'a secret of some length', redirect_uris: process.argv.slice(2) }],
		cookies: { keys: ['test'] },
		jwks: { keys: [signingKey()] },
		claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['name', 'groups', 'realm_access'] },
		features: { devInteractions: { enabled: false } },
		ttl: { IdToken: 60, AccessToken: 600, AuthorizationCode: 600, Grant: 600, Interaction: 600, Session: 600 },
		interactions: { url: (_, interaction) => `/interaction/${interaction.uid}` },
		findAccount: (_, id) => ({ accountId: id, claims: () => ({ ...now.person, sub: id }) }),
		loadExistingGrant: async (ctx) => {
			const grant = new made.Grant({ clientId: ctx.oidc.client.clientId, accountId: ctx.oidc.session.accountId });
			grant.addOIDCScope('openid profile email');
			await grant.save();
			return grant;
		},
	});
	return made;
}

const server = createServer(async (request, response) => {
	if (request.method === 'PUT') {
		const parts = [];
		for await (const part of request) {
			parts.push(part);
		}
		const next = JSON.parse(Buffer.concat(parts).toString());
		if (next.keys !== now.keys) {
			provider = make();
		}
		now = next;
		response.end();
	} else if (request.url.startsWith('/interaction/')) {
		const result = now.person?.sub ? { login: { accountId: now.person.sub } } : { error: 'access_denied' };
		await provider.interactionFinished(request, response, result, { mergeWithLastSubmission: false });
	} else {
		provider.callback()(request, response);
	}
});
let issuer, provider;
server.listen(0, '127.0.0.1', () => {
	issuer = `http://localhost:${server.address().port}`; // another site than the console
	provider = make();
	console.log(issuer);
});
process.stdin.on('end', () => process.exit()).resume(); // the test has ended
