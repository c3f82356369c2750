// Time zones by the names of cities, in both languages.
import { language } from './language.svelte';

/** What people look for: the Chinese name first, then others that the zone's own name lacks. */
const cities: Record<string, string> = {
	'Asia/Shanghai': '北京,上海,广州,深圳,杭州,成都,重庆,武汉,中国,Beijing,Guangzhou,Shenzhen,Hangzhou,Chengdu,China',
	'Asia/Urumqi': '乌鲁木齐',
	'Asia/Hong_Kong': '香港',
	'Asia/Macau': '澳门,Macao',
	'Asia/Taipei': '台北,Taiwan',
	'Asia/Tokyo': '东京,大阪,日本,Osaka,Japan',
	'Asia/Seoul': '首尔,韩国,Korea',
	'Asia/Singapore': '新加坡',
	'Asia/Kuala_Lumpur': '吉隆坡,马来西亚,Malaysia',
	'Asia/Bangkok': '曼谷,泰国,Thailand',
	'Asia/Saigon': '胡志明市,河内,越南,Hanoi,Vietnam',
	'Asia/Jakarta': '雅加达,印尼,Indonesia',
	'Asia/Manila': '马尼拉,菲律宾,Philippines',
	'Asia/Calcutta': '新德里,孟买,印度,Delhi,Mumbai,Kolkata,India',
	'Asia/Dubai': '迪拜,阿联酋,Abu Dhabi',
	'Europe/London': '伦敦,英国,Edinburgh,UK',
	'Europe/Berlin': '柏林,慕尼黑,汉堡,德国,Munich,Hamburg,Frankfurt,Cologne,Germany',
	'Europe/Paris': '巴黎,法国,France',
	'Europe/Madrid': '马德里,巴塞罗那,西班牙,Barcelona,Spain',
	'Europe/Rome': '罗马,米兰,意大利,Milan,Italy',
	'Europe/Amsterdam': '阿姆斯特丹,荷兰',
	'Europe/Vienna': '维也纳,奥地利,Austria',
	'Europe/Zurich': '苏黎世,瑞士,Geneva,Switzerland',
	'Europe/Moscow': '莫斯科',
	'America/New_York': '纽约,华盛顿,波士顿,Washington,Boston,Miami',
	'America/Chicago': '芝加哥,休斯敦,Houston,Dallas',
	'America/Denver': '丹佛',
	'America/Los_Angeles': '洛杉矶,旧金山,西雅图,San Francisco,Seattle',
	'America/Toronto': '多伦多',
	'America/Vancouver': '温哥华',
	'America/Sao_Paulo': '圣保罗,巴西,Rio de Janeiro',
	'Australia/Sydney': '悉尼',
	'Australia/Melbourne': '墨尔本',
	'Pacific/Auckland': '奥克兰,新西兰,Wellington',
};

const others = (zone: string): string[] => cities[zone]?.split(',') ?? [];
const city = (zone: string): string =>
	zone === 'Asia/Shanghai' ? 'Beijing' : (zone.split('/').at(-1) ?? zone).replaceAll('_', ' ');

/** All zones, by their names in the IANA database. */
export const zones: string[] = ['UTC', ...Intl.supportedValuesOf('timeZone')];

export const ownZone: string = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Such as "Berlin time", or 北京时间. */
export function zoneName(zone: string | undefined): string {
	if (!zone || zone === 'UTC') {
		return 'UTC';
	}
	return language.code === 'zh' ? `${others(zone)[0] ?? ` ${city(zone)} `}时间` : `${city(zone)} time`;
}

/** Other names of a zone, to be found by. */
export const zoneHint = (zone: string): string => [zone, ...others(zone)].join(', ');

/** The zone that somebody names by a city, in any of these ways; undefined: there is none. */
export function zoneOf(text: string): string | undefined {
	const plain = (name: string) =>
		name
			.trim()
			.toLowerCase()
			.replace(/\s*(time|时间)$/, '')
			.trim();
	const asked = plain(text);
	return zones.find((zone) => [zone, city(zone), ...others(zone)].some((name) => plain(name) === asked));
}
