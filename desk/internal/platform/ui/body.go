package ui

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Limits on request bodies.
const (
	MaxFormBytes = 256 << 10 // all text fields of a form together
	MaxFileBytes = 16 << 20  // one uploaded file

	maxParts = 1000

	// An upload has no overall deadline, but must deliver progressBytes within every progressTimeout.
	progressBytes   = 16 << 10
	progressTimeout = time.Minute
	responseTimeout = 5 * time.Minute // starts again whenever an upload makes progress
)

var (
	errInterrupted = i18n.NewError("request_form", i18n.M("error.interrupted"))
	errMalformed   = i18n.NewError("request_form", i18n.M("error.malformed"))
)

func (r *Request) limitBody() {
	if r.route.maxUpload > 0 {
		r.Body = &uploadReader{ReadCloser: r.Body, connection: http.NewResponseController(r.Writer)}
	}
	r.Body = http.MaxBytesReader(r.Writer, r.Body, max(r.route.maxUpload, MaxFormBytes))
}

// uploadReader extends the connection's deadlines while a body makes progress.
type uploadReader struct {
	io.ReadCloser
	connection *http.ResponseController
	due        int // bytes that must arrive before the deadlines are extended again
}

func (u *uploadReader) Read(p []byte) (int, error) {
	if u.due <= 0 {
		// These calls fail only if the connection has no deadlines to extend.
		u.connection.SetReadDeadline(time.Now().Add(progressTimeout))
		u.connection.SetWriteDeadline(time.Now().Add(responseTimeout))
		u.due = progressBytes
	}
	n, err := u.ReadCloser.Read(p)
	u.due -= n
	if err != nil && err != io.EOF {
		err = errInterrupted
	}
	return n, err
}

// parseSmallForm parses the form for routes without uploads. It runs before the handler, so that no handler acts on
// a truncated or oversized body.
func (r *Request) parseSmallForm() error {
	if r.Method != http.MethodPost || r.route.maxUpload > 0 {
		return nil
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return bodyError(err)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	_, err = r.ReadForm()
	r.Body = io.NopCloser(bytes.NewReader(body)) // restore the body for handlers that parse it as JSON
	return err
}

// PostFormValue returns a posted field. Unlike http.Request.PostFormValue, it never reads the body, because that
// would spool uploads to unencrypted temporary files. On a route with uploads, call ReadForm first.
func (r *Request) PostFormValue(name string) string { return r.PostForm.Get(name) }

// FormValue is like PostFormValue, but falls back on the URL's query.
func (r *Request) FormValue(name string) string {
	return cmp.Or(r.PostFormValue(name), r.URL.Query().Get(name))
}

// ReadForm reads a URL-encoded or multipart form. It also makes the form's text fields available through FormValue
// and PostForm.
func (r *Request) ReadForm() (form.Submission, error) {
	submission := form.Submission{Values: url.Values{}, Errors: form.Errors{}}
	mediaType, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if mediaType == "multipart/form-data" && r.PostForm == nil {
		acceptFiles := (r.Session != nil || r.route.Public) && r.route.maxUpload > 0
		if err := readParts(multipart.NewReader(r.Body, params["boundary"]), acceptFiles, &submission); err != nil {
			return form.Submission{}, bodyError(err)
		}
		r.PostForm = submission.Values
	}
	r.Body = http.MaxBytesReader(r.Writer, r.Body, MaxFormBytes)
	if err := r.ParseForm(); err != nil {
		return form.Submission{}, bodyError(err)
	}
	r.ResolveAmounts(r.PostForm["money"]...)
	submission.Values = r.PostForm
	return submission, nil
}

func readParts(parts *multipart.Reader, acceptFiles bool, submission *form.Submission) error {
	textBudget := int64(MaxFormBytes)
	for range maxParts {
		part, err := parts.NextPart()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		// Recognise a file input by its filename parameter. The parameter is present but empty if the user chose no
		// file.
		_, params, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
		if _, isFile := params["filename"]; isFile {
			if acceptFiles {
				if err := readFile(part, submission); err != nil {
					return err
				}
			}
			continue
		}
		text, err := io.ReadAll(io.LimitReader(part, textBudget+1))
		if err != nil {
			return err
		}
		if textBudget -= int64(len(part.FormName()) + len(text)); textBudget < 0 {
			break
		}
		submission.Values.Add(part.FormName(), string(text))
	}
	return &http.MaxBytesError{Limit: MaxFormBytes}
}

func readFile(part *multipart.Part, submission *form.Submission) error {
	data, err := io.ReadAll(io.LimitReader(part, MaxFileBytes+1))
	switch {
	case err != nil:
		return err
	case len(data) > MaxFileBytes:
		submission.Errors[part.FormName()] = i18n.M("form.file_too_large", "limit", MaxFileBytes>>20)
	case len(data) > 0:
		submission.Files = append(submission.Files, form.Upload{Field: part.FormName(), Data: data})
	}
	return nil
}

func bodyError(err error) error {
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge || errors.Is(err, errInterrupted) {
		return err
	}
	return errMalformed
}
