// Package qr makes QR codes and reads them (ISO/IEC 18004, model 2).
//
// Encode turns a text into a Code, which draws itself as PNG, SVG or text for
// a terminal; the same text and options give the same bytes. Options are
// checked against what scanners can read: colours with too little contrast, a
// picture too small for its modules and a logo too large for the error
// correction are refused, with an error that says what to change.
//
// Decode finds every code in pictures as users send them, photographed,
// forwarded and cropped: rotated, tilted, blurred, noisy, unevenly lit, light
// on dark, several at once. The input is untrusted, so every step is bounded:
// bytes and pixels before anything is decoded, memory according to the
// picture's format, time by a budget and the context.
//
// # How a code is found
//
// The picture is searched in rounds: at several scales, smoothed and sharpened,
// binarized in several ways, in both polarities. In each round the rows are
// searched for the 1:1:3:1:1 ratio of finder patterns, triples of which are the
// corners of a code. The perspective is then fitted to the modules that are the
// same in every code of that size (finder, timing and alignment patterns), by
// moving the fourth corner, then all of them, to where the contrast of these
// modules is highest. This way even the smallest codes, which have no alignment
// pattern, are readable when tilted. Modules are sampled from the greyscale
// picture and compared with their neighbours. Package gozxing does the error
// correction and decodes the bit stream.
//
// # Placements
//
// A code can identify where it is displayed: the reserved query key "_s"
// (PlacementKey) of a short URL contains its placement. The edge records it
// with the click and removes it before anything is forwarded. Changing the key
// breaks printed codes.
//
// The package must know nothing of links, the API or edges.
package qr
