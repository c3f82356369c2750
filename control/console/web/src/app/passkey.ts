// Passkeys: a fingerprint, a face or the device's code in place of a password.
import { api, type Schemas } from '../api/client';
import { settle } from '../api/settle';
import { words } from '../text/language.svelte';
import { describe } from './agent';

const passkeyWords = words({
	en: {
		none: 'Your device did not confirm your identity. Try again, or use a password.',
		has: 'You already have a passkey on this device.',
	},
	zh: { none: '设备没有确认。再试一次，或改用密码。', has: '这台设备已经有通行密钥了。' },
});

/** Whether this browser has passkeys here: browsers have none at IP addresses, and those of apps often none at all. */
export const hasPasskeys =
	window.isSecureContext &&
	typeof PublicKeyCredential !== 'undefined' &&
	'parseCreationOptionsFromJSON' in PublicKeyCredential &&
	!/^[\d.]+$|^\[/.test(location.hostname);

/** Whether this device makes passkeys itself, without another device or a key. */
export const makesPasskeys = async (): Promise<boolean> =>
	hasPasskeys && (await PublicKeyCredential.isUserVerifyingPlatformAuthenticatorAvailable().catch(() => false));

type Begun = Promise<{ data?: Schemas['BeginPasskeyOutputBody']; error?: unknown }>;

/** Gives the options that the server begins with to the device, and returns its answer or what went wrong. */
async function ask<Options>(
	begun: Begun,
	answer: (options: Options) => Promise<Credential | null>,
): Promise<{ data?: Schemas['PasskeyAnswer']; error?: unknown }> {
	const { data, error } = await settle(begun);
	if (!data) {
		return { error: error ?? {} };
	}
	try {
		const credential = (await answer((data.options as { publicKey: Options }).publicKey)) as PublicKeyCredential;
		return { data: { state: data.state, credential: credential.toJSON() as Record<string, unknown> } };
	} catch (wrong) {
		return {
			error: { detail: (wrong as Error).name === 'InvalidStateError' ? passkeyWords().has : passkeyWords().none },
		};
	}
}

/** Lets this device make a passkey for whoever is signed in, and returns the error; undefined: none. */
export async function addPasskey(): Promise<unknown> {
	const made = await ask(api.POST('/v1/passkeys/begin'), (options: PublicKeyCredentialCreationOptionsJSON) =>
		navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) }),
	);
	return made.data
		? (await settle(api.POST('/v1/passkeys', { body: { ...made.data, name: describe(navigator.userAgent) } })))
				.error
		: made.error;
}

/** Lets a device say who signs in. */
export const usePasskey = () =>
	ask(api.POST('/v1/sessions/passkeys/begin'), (options: PublicKeyCredentialRequestOptionsJSON) =>
		navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) }),
	);
