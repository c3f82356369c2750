// The ways to sign in besides a name and a password, as the server's settings have them.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { session } from '../../app/session.svelte';

class Ways {
	known: Schemas['SignInWaysOutputBody'] | undefined = $state.raw();

	async read(): Promise<void> {
		this.known =
			(await settle(api.GET('/v1/sessions/ways', { params: { query: { user: session.last } } }))).data ??
			this.known;
		const signed = this.known?.providers?.find((way) => way.signed_in);
		if (signed && !this.known?.problem && !session.left) {
			location.replace(signed.path); // a proxy knows who it is
		}
	}
}

export const ways = new Ways();
