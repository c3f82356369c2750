package clicks

import (
	"fmt"
	"strings"
)

// Dimension is a property by which clicks are counted; a click has at most one
// value of it.
type Dimension uint8

// The dimensions. Their numbers are stored and sent; changing one breaks compatibility.
const (
	Platform Dimension = iota // id in the platform catalog: wechat, ios
	OS                        // ios, android, windows …
	Browser                   // safari, chrome …
	Device                    // phone, tablet, desktop …
	Country                   // two letters, upper case
	Region                    // of the country, such as a province
	Language                  // the visitor's preferred one, as a BCP 47 tag
	Referrer                  // host of the page that linked here
	Campaign                  // utm_campaign
	Source                    // utm_source or from; "qr" when the code was scanned
	Route                     // what chose the target; none: the link's destination
	Status                    // of the response: 302
	Bot                       // why it counts as a bot's click; people have none
	Slug                      // for clicks of domains and campaigns, and on slugs that do not exist
	Group                     // whose code the visitor saw last, if the link names no source: members.2
	// Dimensions is the number of dimensions.
	Dimensions
)

// maxDimensions is how many dimensions a sum may have, including those of newer
// programs.
const maxDimensions = 32

var dimensionNames = [Dimensions]string{
	"platform", "os", "browser", "device", "country", "region", "language", "referrer", "campaign", "source", "route", "status", "bot", "slug", "group",
}

// String returns the dimension's name in the API.
func (d Dimension) String() string {
	if d < Dimensions {
		return dimensionNames[d]
	}
	return fmt.Sprintf("dimension %d", uint8(d))
}

// ParseDimension returns the dimension with a name.
func ParseDimension(name string) (Dimension, error) {
	for d, known := range dimensionNames {
		if name == known {
			return Dimension(d), nil
		}
	}
	return 0, fmt.Errorf("%q is not a dimension: must be one of %s", name, strings.Join(dimensionNames[:], ", "))
}
