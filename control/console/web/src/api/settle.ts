/** Waits for a response. A request that failed without one, or with none of the API's, resolves to an error, too: a proxy's
 * may be empty. */
export const settle = <T extends object>(asked: Promise<T>): Promise<T | { data: undefined; error: unknown }> =>
	asked.then(
		(answer) => {
			const { response, error } = answer as { response?: Response; error?: unknown };
			return response?.ok === false && typeof error !== 'object'
				? { ...answer, data: undefined, error: {} }
				: answer;
		},
		(error: unknown) => ({ data: undefined, error: error ?? {} }),
	);
