package jobs

import "github.com/milepost-log/milepost/desk/internal/platform/store"

// Park arranges for a job to run again at the next Resume of an event. A parked job does not count as unfinished.
//
// Park reports whether the job was not parked before. In that case, the handler must check its condition once more,
// because the event may have just happened.
func Park(tx *store.Tx, event, kind, key string) (bool, error) {
	added, err := tx.ExecCount(`INSERT OR IGNORE INTO parked_jobs (event, kind, key) VALUES (?, ?, ?)`, event, kind, key)
	return added > 0, err
}

// Resume enqueues the jobs that are parked until an event.
func (q *Queue) Resume(tx *store.Tx, event string) error {
	parked, err := store.All(tx, func(row store.Row) (j [2]string, err error) {
		err = row.Scan(&j[0], &j[1])
		return j, err
	}, `DELETE FROM parked_jobs WHERE event = ? RETURNING kind, key`, event)
	if err != nil {
		return err
	}
	for _, j := range parked {
		if err := q.Enqueue(tx, j[0], j[1]); err != nil {
			return err
		}
	}
	return nil
}
