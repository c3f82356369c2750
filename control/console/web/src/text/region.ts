// Names of countries and regions. Browsers know only those of countries, so China's regions are
// listed here; others are shown as country and code.
import { escapeControls } from './format';
import { language } from './language.svelte';

const china: Record<string, [string, string]> = {
	AH: ['安徽', 'Anhui'],
	BJ: ['北京', 'Beijing'],
	CQ: ['重庆', 'Chongqing'],
	FJ: ['福建', 'Fujian'],
	GD: ['广东', 'Guangdong'],
	GS: ['甘肃', 'Gansu'],
	GX: ['广西', 'Guangxi'],
	GZ: ['贵州', 'Guizhou'],
	HA: ['河南', 'Henan'],
	HB: ['湖北', 'Hubei'],
	HE: ['河北', 'Hebei'],
	HI: ['海南', 'Hainan'],
	HK: ['香港', 'Hong Kong'],
	HL: ['黑龙江', 'Heilongjiang'],
	HN: ['湖南', 'Hunan'],
	JL: ['吉林', 'Jilin'],
	JS: ['江苏', 'Jiangsu'],
	JX: ['江西', 'Jiangxi'],
	LN: ['辽宁', 'Liaoning'],
	MO: ['澳门', 'Macao'],
	NM: ['内蒙古', 'Inner Mongolia'],
	NX: ['宁夏', 'Ningxia'],
	QH: ['青海', 'Qinghai'],
	SC: ['四川', 'Sichuan'],
	SD: ['山东', 'Shandong'],
	SH: ['上海', 'Shanghai'],
	SN: ['陕西', 'Shaanxi'],
	SX: ['山西', 'Shanxi'],
	TJ: ['天津', 'Tianjin'],
	TW: ['台湾', 'Taiwan'],
	XJ: ['新疆', 'Xinjiang'],
	XZ: ['西藏', 'Tibet'],
	YN: ['云南', 'Yunnan'],
	ZJ: ['浙江', 'Zhejiang'],
};

export function countryName(code: string): string {
	return /^[A-Z]{2}$/.test(code)
		? (new Intl.DisplayNames([language.code], { type: 'region' }).of(code) ?? code)
		: escapeControls(code);
}

/** The name of a country or region, from its code. */
export const placeName = (code: string): string => (code.includes('-') ? regionName(code) : countryName(code));

/** The name of a region, from its ISO 3166-2 code such as CN-GD. */
export function regionName(code: string): string {
	const [country = '', part = ''] = code.split('-');
	const known = country === 'CN' ? china[part] : undefined;
	if (known) {
		return known[language.code === 'zh' ? 0 : 1];
	}
	return part ? `${countryName(country)} ${escapeControls(part)}` : escapeControls(code);
}
