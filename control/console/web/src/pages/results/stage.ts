// Where a campaign stands in time. Days are such as 2027-03-24, in the time zone of its figures.
import type { Schemas } from '../../api/client';

export const todayOf = (r: Schemas['Results']): string => new Date(r.as_of).toLocaleDateString('sv', { timeZone: r.time_zone });

export const stageOf = ({ start, end }: Schemas['CampaignBody'], today: string): 'soon' | 'live' | 'ended' => (start && today < start ? 'soon' : end && today > end ? 'ended' : 'live');
