package visits

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// recentOrders limits the earlier orders in which a new one looks for declined work and comebacks.
const recentOrders = 20

// Context is what the desk's own data adds to an order.
type Context struct {
	OnFile    Contact // the vehicle's plate, and the order's customer or else the vehicle's
	InPortal  bool    // the order's customer can decide its estimates on the portal
	Question  Question
	Matches   []customers.Customer // existing customers who resemble the typed name or phone number
	Earlier   []*Visit             // the vehicle's latest closed orders, newest first
	Comebacks []*Visit             // the later orders that refer to this one
	Declined  []DeclinedJob        // work to offer again
	InStock   map[string]bool      // for each part number from the catalogue, whether the stock covers it
}

// DeclinedJob is work that a customer refused at an earlier visit, and that has not been done since.
type DeclinedJob struct {
	Key   string // see Edit.OfferAgain
	Order *Visit
	work.Job
}

func (s *Service) loadContext(tx *store.Tx, by authz.Principal, r *Review) (err error) {
	if r.Revision == 0 && by.Can(authz.ViewPrices) {
		if err := s.fillRates(tx, &r.Sheet); err != nil {
			return err
		}
	}
	if by.Can(authz.ViewCustomers) {
		if r.OnFile, err = onFile(tx, r.Visit); err != nil {
			return err
		}
	}
	if by.Can(authz.EditCustomers) {
		if r.Question, err = customerQuestion(tx, r.Visit); err != nil {
			return err
		}
		if r.Matches, err = matchingCustomers(tx, r.Visit); err != nil {
			return err
		}
	}
	client, err := ClientOf(tx, r.ID)
	if r.InPortal = client != 0; err != nil {
		return err
	}
	others, err := otherOrders(tx, r.Visit)
	if err != nil {
		return err
	}
	r.Declined = declinedJobs(r.Visit, others)
	for _, order := range others {
		if order.redact(by); order.Comeback == r.ID {
			r.Comebacks = append(r.Comebacks, order)
		} else if order.WorkID != 0 && order.HasWork() && (r.Revision == 0 || order.ID < r.ID || r.WorkID == 0) {
			r.Earlier = append(r.Earlier, order)
		}
	}
	if s.Stock != nil && r.Stage != "" {
		r.InStock, err = s.Stock.Covered(tx, r.ID, r.partsNeeded())
	}
	return err
}

// otherOrders returns the vehicle's latest orders besides v, newest first, and the order of which v is a comeback.
func otherOrders(tx *store.Tx, v *Visit) ([]*Visit, error) {
	if v.Vehicle == "" {
		return nil, nil
	}
	return store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE vehicle = ?1 AND (id = ?3 OR id IN (
		SELECT id FROM visits WHERE vehicle = ?1 AND id <> ?2 AND stage NOT IN ('', 'cancelled') ORDER BY id DESC LIMIT ?4
	)) ORDER BY id DESC`, v.Vehicle, v.ID, v.Comeback, recentOrders)
}

// declinedJobs lists the declined jobs of closed orders, without their prices. It omits a job if a newer order has
// offered it again or has a job with the same description.
func declinedJobs(v *Visit, others []*Visit) (declined []DeclinedJob) {
	newer := v.FilledJobs()
	for _, order := range others {
		for _, job := range order.Jobs {
			key := order.ID + "/" + job.ID
			covered := slices.ContainsFunc(newer, func(j work.Job) bool { return j.From == key || search.Same(j.Work, job.Work) })
			if job.Declined() && order.State == Closed && !covered {
				declined = append(declined, DeclinedJob{key, order, work.Job{ID: job.ID, Work: job.Work}})
			}
		}
		newer = append(newer, order.FilledJobs()...)
	}
	return declined
}

// declinedJob returns a copy of a declined job of the same vehicle, or an empty job if there is none.
func declinedJob(tx *store.Tx, v *Visit, key string) (work.Job, error) {
	id, jobID, _ := strings.Cut(key, "/")
	vehicle, _ := authz.VehicleID(v.VIN)
	orders, err := store.All(tx, scan, `SELECT `+columns+` FROM visits WHERE id = ? AND vehicle = ?`, id, vehicle)
	if len(orders) == 0 || orders[0].Job(jobID) == nil || !orders[0].Job(jobID).Declined() {
		return work.Job{}, err
	}
	job := orders[0].Job(jobID).Template()
	job.From = key
	return job, err
}
