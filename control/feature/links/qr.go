package links

import (
	"bytes"
	"context"
	"errors"
	"image"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
)

// QRInput are the options for drawing a code.
type QRInput struct {
	Size   int    `query:"size" json:"size,omitempty" minimum:"1" maximum:"4096" doc:"Width and height of the picture in pixels; default: 512."`
	Margin int    `query:"margin" json:"margin,omitempty" minimum:"1" maximum:"32" doc:"Quiet zone in modules; default: 4."`
	Level  string `query:"level" json:"level,omitempty" enum:"L,M,Q,H" doc:"Error correction; default: M, or H with a logo."`
	Style  string `query:"style" json:"style,omitempty" enum:"square,rounded,dots" doc:"Shape of the modules; default: square."`
	Dark   string `query:"dark" json:"dark,omitempty" doc:"Colour of the modules as rrggbb; default: black."`
	Light  string `query:"light" json:"light,omitempty" doc:"Background colour as rrggbb; default: white."`
	Format string `query:"format" json:"format,omitempty" enum:"png,svg" doc:"File format; default: png."`
}

// maxLogoPixels is the largest logo, in pixels. Logos are drawn small.
const maxLogoPixels = 4_000_000

func (in *QRInput) options() (qr.Options, error) {
	options := qr.Options{Size: in.Size, Margin: in.Margin}
	err := errors.Join(options.Level.UnmarshalText([]byte(in.Level)), options.Style.UnmarshalText([]byte(in.Style)))
	if err != nil {
		return options, err
	}
	if in.Dark != "" {
		options.Dark, err = qr.ParseColor(in.Dark)
		if err != nil {
			return options, &qr.OptionError{Option: "dark", Reason: err.Error()}
		}
	}
	if in.Light != "" {
		options.Light, err = qr.ParseLight(in.Light)
		if err != nil {
			return options, &qr.OptionError{Option: "light", Reason: err.Error()}
		}
	}
	return options, nil
}

func (in *QRInput) format() qr.Format {
	if in.Format == "svg" {
		return qr.SVG
	}
	return qr.PNG
}

type qrOutput struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// LinkQRInput is a request for a link's code.
type LinkQRInput struct {
	LinkPath
	QRInput
	Source string `query:"source" doc:"Placement of the code, which is recorded with each click; at most 32 characters."`
}

type logoQRInput struct {
	LinkQRInput
	LogoShare int `query:"logo_share" minimum:"1" maximum:"100" doc:"Size of the logo as a percentage of the code's width; default: as large as the error correction allows."`
	RawBody   []byte
}

type placementsInput struct {
	LinkPath
	Body struct {
		QRInput
		Sources []string `json:"sources" minItems:"1" maxItems:"1000" doc:"Names of the placements, at most 32 characters each."`
		Logo    []byte   `json:"logo,omitempty" doc:"PNG, JPEG, GIF or WebP picture for the middle of each code."`
	}
}

type decodeQRInput struct {
	RawBody []byte
}

type decodeQROutput struct {
	Body struct {
		Codes []codeBody `json:"codes" doc:"Every code in the picture, top to bottom."`
	}
}

type codeBody struct {
	Text    string    `json:"text" doc:"Content of the code."`
	Kind    qr.Kind   `json:"kind" enum:"url,text" doc:"Kind of content."`
	URL     string    `json:"url,omitempty" doc:"The URL in canonical form: pass it to POST /v1/links to shorten it."`
	Problem string    `json:"problem,omitempty" doc:"Why the URL cannot be shortened."`
	Level   string    `json:"level" doc:"Error correction of the code."`
	Corners [4][2]int `json:"corners" doc:"Top left, top right, bottom right and bottom left, in pixels."`
}

func (s *Service) registerQRCodes(to *endpoint.Operations) {
	get := endpoint.Operation(
		"link-qr", "GET /v1/links/{domain}/{slug}/qr", "qr",
		"Create a link's QR code",
	)
	get.Responses = endpoint.FileOf("The code.", "image/png", "image/svg+xml")
	endpoint.Register(to, get, s.plainQR)

	logo := endpoint.Operation(
		"link-qr-logo", "POST /v1/links/{domain}/{slug}/qr", "qr",
		"Create a link's QR code with a logo",
	)
	logo.RequestBody = PictureBody("The logo: a PNG, JPEG, GIF or WebP picture.")
	logo.Responses = endpoint.FileOf("The code.", "image/png", "image/svg+xml")
	endpoint.Register(to, logo, s.logoQR)

	placements := endpoint.Operation(
		"link-qr-placements", "POST /v1/links/{domain}/{slug}/qr/placements", "qr",
		"Create a link's QR codes for many placements, as a ZIP file with a table",
	)
	placements.Responses = endpoint.FileOf("The archive.", "application/zip")
	placements.MaxBodyBytes = 2 * endpoint.MaxBody // a logo of the usual size, in base64
	endpoint.Register(to, placements, s.placementsQR)

	decode := endpoint.Operation(
		"decode-qr", "POST /v1/qr/decode", "qr",
		"Read the QR codes in a picture",
	)
	decode.RequestBody = PictureBody("A PNG, JPEG, GIF or WebP picture.")
	decode.MaxBodyBytes = MaxPicture
	endpoint.Register(to, decode, s.decodeQR)
}

func (s *Service) shortURL(ctx context.Context, path LinkPath) (string, error) {
	l, checker, err := s.groups.PostedLinkAt(ctx, path)
	if err != nil {
		return "", err
	}
	return ShowLink(checker.View, l).ShortURL, nil
}

func (s *Service) plainQR(ctx context.Context, in *LinkQRInput) (*qrOutput, error) {
	return s.linkQR(ctx, in, nil, 0)
}

// linkQR draws a link's code. The logo may be nil; its share of the width is in percent, or 0 for the default.
func (s *Service) linkQR(ctx context.Context, in *LinkQRInput, logo image.Image, logoShare int) (*qrOutput, error) {
	address, err := s.shortURL(ctx, in.LinkPath)
	if err != nil {
		return nil, err
	}
	options, err := in.options()
	if err != nil {
		return nil, qrProblem("query", err)
	}
	options.Logo, options.LogoShare = logo, logoShare
	if in.Source != "" {
		address, err = qr.WithPlacement(address, in.Source)
		if err != nil {
			return nil, qrProblem("query", err)
		}
	}
	code, err := qr.Encode(address, options)
	if err != nil {
		return nil, qrProblem("query", err)
	}
	var picture bytes.Buffer
	if err := code.Draw(&picture, in.format()); err != nil {
		return nil, err
	}
	return &qrOutput{ContentType: in.format().MediaType(), Body: picture.Bytes()}, nil
}

func (s *Service) readLogo(ctx context.Context, file []byte) (image.Image, error) {
	done, err := s.TakePicture(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	logo, err := qr.ReadPicture(bytes.NewReader(file), qr.Limits{Pixels: maxLogoPixels})
	if err != nil {
		return nil, qrProblem("body", err)
	}
	return logo, nil
}

func (s *Service) logoQR(ctx context.Context, in *logoQRInput) (*qrOutput, error) {
	logo, err := s.readLogo(ctx, in.RawBody)
	if err != nil {
		return nil, err
	}
	return s.linkQR(ctx, &in.LinkQRInput, logo, in.LogoShare)
}

func (s *Service) placementsQR(ctx context.Context, in *placementsInput) (*huma.StreamResponse, error) {
	address, err := s.shortURL(ctx, in.LinkPath)
	if err != nil {
		return nil, err
	}
	options, err := in.Body.options()
	if err != nil {
		return nil, qrProblem("body", err)
	}
	if len(in.Body.Logo) > 0 {
		options.Logo, err = s.readLogo(ctx, in.Body.Logo)
		if err != nil {
			return nil, err
		}
	}
	placements := qr.Placements{ShortURL: address, Names: in.Body.Sources, Options: options, Format: in.Body.format()}
	if err := placements.Check(); err != nil {
		return nil, qrProblem("body", err)
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "application/zip")
		answer.SetHeader("Content-Disposition", `attachment; filename="placements.zip"`)
		if err := placements.WriteZIP(answer.BodyWriter()); err != nil {
			// Abort the response, so that the client sees that the archive is incomplete.
			panic(http.ErrAbortHandler)
		}
	}}, nil
}

func (s *Service) decodeQR(ctx context.Context, in *decodeQRInput) (*decodeQROutput, error) {
	return s.readCodes(ctx, in.RawBody, qr.Limits{})
}

func (s *Service) readCodes(ctx context.Context, picture []byte, limits qr.Limits) (*decodeQROutput, error) {
	done, err := s.TakePicture(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	codes, err := qr.Decode(ctx, bytes.NewReader(picture), limits)
	if err != nil {
		return nil, qrProblem("body", err)
	}
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &decodeQROutput{}
	for _, code := range codes {
		out.Body.Codes = append(out.Body.Codes, showCode(code, checker.DestinationPolicy()))
	}
	return out, nil
}

// showCode returns a code that was read, and says whether its URL can be shortened.
func showCode(code qr.Result, policy link.DestinationPolicy) codeBody {
	body := codeBody{Text: code.Text, Kind: code.Kind, Level: code.Level.String()}
	for i, corner := range code.Corners {
		body.Corners[i] = [2]int{corner.X, corner.Y}
	}
	if code.Kind != qr.URL {
		return body
	}
	destination, err := link.ParseDestination(code.Address, policy)
	if err != nil {
		body.Problem = err.Error()
		return body
	}
	body.URL = destination.URL
	return body
}

// qrProblem returns the problem for invalid options of a code, or for a bad picture.
func qrProblem(where string, err error) error {
	var option *qr.OptionError
	switch {
	case errors.As(err, &option):
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error(),
			&huma.ErrorDetail{Location: where + "." + option.Option, Message: option.Reason})
	case errors.Is(err, qr.ErrTooLarge):
		return endpoint.Problem(http.StatusRequestEntityTooLarge, err.Error())
	case errors.Is(err, qr.ErrNotPicture), errors.Is(err, qr.ErrNoCode):
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error(),
			&huma.ErrorDetail{Location: "body", Message: err.Error()})
	}
	return err
}
