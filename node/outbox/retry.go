package outbox

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

type retryingLog struct{ *client.Client }

// Patient returns a Log that retries after temporary errors.
func Patient(c *client.Client) Log { return retryingLog{c} }

func (p retryingLog) SubmitEach(ctx context.Context, notes ...[]byte) (ans *client.SubmitAnswer, err error) {
	err = client.Again(ctx, func() error {
		ans, err = p.Client.SubmitEach(ctx, notes...)
		return err
	})
	return ans, err
}

type failFastLog struct{ *client.Client }

// Hasty returns a Log for interactive use, which gives up quickly if too few nodes are running to form a quorum. The
// records remain safe in the outbox.
func Hasty(c *client.Client) Log { return failFastLog{c} }

func (h failFastLog) SubmitEach(ctx context.Context, notes ...[]byte) (*client.SubmitAnswer, error) {
	st, err := h.Status(ctx)
	if err != nil {
		return nil, err
	}
	var down []string
	for _, p := range st.Peers {
		if p.Sighting != nil && p.Error != nil {
			down = append(down, p.Node)
		}
	}
	if st.Cosigners-len(down) >= st.Quorum {
		ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
		defer cancel()
		return retryingLog(h).SubmitEach(ctx, notes...)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // try briefly, in case a node has just recovered
	defer cancel()
	ans, err := h.Client.SubmitEach(ctx, notes...)
	if client.IsDown(err) {
		err = fault.New("no_quorum", "", fmt.Sprintf("%d of %d nodes must sign, but these are not responding: %s",
			st.Quorum, st.Cosigners, strings.Join(down, ", ")))
	}
	return ans, err
}
