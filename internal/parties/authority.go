package parties

import (
	"context"
	"crypto/rand"
	"math/big"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
)

// ClockTolerance is how far an authority's clock may differ from the log's clock.
const ClockTolerance = 10 * time.Minute

// Timestamp obtains a token for a message. The function check must verify the token against a trust anchor.
func (c *Client) Timestamp(
	ctx context.Context, url string, message []byte, check func(token []byte) (rfc3161.Statement, error),
) (token []byte, at time.Time, err error) {
	nonce, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		return nil, at, err
	}
	request, err := rfc3161.Request(message, nonce)
	if err != nil {
		return nil, at, err
	}
	r, err := c.call(ctx, url, rfc3161.RequestType, request, rfc3161.MaxResponse)
	if err != nil {
		return nil, at, err
	}
	if r.status < http.StatusOK || r.status >= http.StatusMultipleChoices { // some authorities respond with 201
		return nil, at, r.unexpected()
	}
	if token, err = rfc3161.TokenOf(r.body); err != nil {
		return nil, at, err
	}
	statement, err := check(token)
	if err != nil {
		return nil, at, err
	}
	if statement.Nonce == nil || statement.Nonce.Cmp(nonce) != 0 {
		return nil, at, fault.New("timestamp_bad", "", "the token was issued for another request")
	}
	return token, statement.Time, nil
}
