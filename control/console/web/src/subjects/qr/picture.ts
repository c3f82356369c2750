// Reads QR codes in pictures. Photos are scaled down first: codes do not need 40 megapixels.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { refusalOf } from '../../catalog/meaning';

export type Code = Schemas['CodeBody'];

/** The longest side of a picture that is sent, in pixels. */
const longest = 2000;
/** Guests may send one megabyte, which a photo of this size has as JPEG. */
const longestOfGuests = 1500;

export async function smaller(file: Blob, { guest = false } = {}): Promise<Blob> {
	const whole = await createImageBitmap(file);
	const scale = (guest ? longestOfGuests : longest) / Math.max(whole.width, whole.height);
	if (!guest && scale >= 1 && /^image\/(png|jpeg|gif|webp)$/.test(file.type)) {
		whole.close();
		return file;
	}
	const canvas = document.createElement('canvas');
	canvas.width = Math.max(1, Math.round(whole.width * Math.min(1, scale)));
	canvas.height = Math.max(1, Math.round(whole.height * Math.min(1, scale)));
	const draw = canvas.getContext('2d');
	if (draw) {
		if (guest) {
			draw.fillStyle = '#ffffff'; // In JPEG, what is transparent would become black.
			draw.fillRect(0, 0, canvas.width, canvas.height);
		}
		draw.imageSmoothingQuality = 'high';
		draw.drawImage(whole, 0, 0, canvas.width, canvas.height);
	}
	whole.close();
	return new Promise((resolve, reject) =>
		canvas.toBlob(
			(blob) => (blob ? resolve(blob) : reject(new Error('no picture'))),
			guest ? 'image/jpeg' : 'image/png',
			0.8,
		),
	);
}

/** The codes in a picture; undefined: the file is not a picture. Those that cannot become a short link have
 * a problem instead of a URL. */
export async function read(file: Blob, { guest = false } = {}): Promise<Code[] | undefined> {
	let picture: Blob;
	try {
		picture = await smaller(file, { guest });
	} catch {
		return undefined;
	}
	const { data, error } = await settle(
		api.POST(guest ? '/v1/guests/qr/decode' : '/v1/qr/decode', {
			body: picture as unknown as string,
			bodySerializer: (body) => body as unknown as BodyInit as string,
			headers: { 'Content-Type': picture.type },
		}),
	);
	if (error) {
		throw error;
	}
	return (data?.codes ?? []).map((code) => {
		const problem = refusalOf(code.text);
		return problem ? { ...code, url: '', problem } : code;
	});
}

/** The picture in pasted or dropped data. */
export const pictureIn = (data: DataTransfer | null): File | undefined =>
	[...(data?.files ?? [])].find((f) => f.type.startsWith('image/'));
