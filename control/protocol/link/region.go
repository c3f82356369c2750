package link

import "slices"

// countries are the codes of ISO 3166-1, and XK, which location databases return for Kosovo.
const countries = " AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BV BW BY BZ " +
	"CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR " +
	"GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP " +
	"KE KG KH KI KM KN KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ " +
	"NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS RU RW " +
	"SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ " +
	"UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS XK YE YT ZA ZM ZW "

// meantCountries are hints for codes that people write instead of a country's, mostly a language's.
var meantCountries = map[string]string{
	"UK": "the United Kingdom is GB", "EN": "England is in GB", "JA": "Japan is JP", "ZH": "China is CN", "KO": "Korea is KR",
	"CS": "Czechia is CZ", "DA": "Denmark is DK", "EL": "Greece is GR", "EU": "list each country, such as DE|FR|IT",
}

// meantLanguages are hints for countries' codes that are no language's.
var meantLanguages = map[string]string{
	"jp": "Japanese is ja", "cn": "Chinese is zh", "gr": "Greek is el", "cz": "Czech is cs", "dk": "Danish is da", "ua": "Ukrainian is uk", "vn": "Vietnamese is vi",
}

// languageVariants are the tags that browsers send for languages which they do not name as people do.
var languageVariants = map[string][]string{
	"zh-hant": {"zh-tw", "zh-hk", "zh-mo"}, "zh-hans": {"zh-cn", "zh-sg"},
	"zh-tw": {"zh-hant-tw"}, "zh-hk": {"zh-hant-hk"}, "zh-cn": {"zh-hans-cn"}, "no": {"nb", "nn"},
}

// withVariants adds the variants of languages, as far as there is room.
func withVariants(languages []string) []string {
	for _, tag := range languages {
		for _, variant := range languageVariants[tag] {
			if !slices.Contains(languages, variant) && len(languages) < maxLanguages {
				languages = append(languages, variant)
			}
		}
	}
	return languages
}
