// Pictures that are stored with a link, and so must be small.

/** Cuts a square out of a picture and returns it as a data URL of at most that many bytes; empty: it cannot be read.
 * sides are those to try, in pixels. */
export async function shrink(
	source: string,
	most: number,
	sides = [80, 56, 40, 24],
	types = ['image/webp', 'image/jpeg'],
): Promise<string> {
	const image = new Image();
	image.src = source;
	try {
		await image.decode();
	} catch {
		return '';
	}
	const cut = Math.min(image.naturalWidth, image.naturalHeight);
	for (const side of sides) {
		const canvas = Object.assign(document.createElement('canvas'), { width: side, height: side });
		const paper = canvas.getContext('2d');
		if (paper) {
			paper.fillStyle = '#fff'; // JPEG files are not transparent
			paper.fillRect(0, 0, side, side);
			paper.drawImage(
				image,
				(image.naturalWidth - cut) / 2,
				(image.naturalHeight - cut) / 2,
				cut,
				cut,
				0,
				0,
				side,
				side,
			);
		}
		for (const quality of [0.8, 0.5, 0.2]) {
			const found = types.map((type) => canvas.toDataURL(type, quality)).find((url) => url.length <= most);
			if (found) {
				return found;
			}
		}
	}
	return '';
}
