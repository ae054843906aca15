package visits

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Export adds an owner's bookings and visits to the download of personal data. It omits the notes, the approval and
// the prices of a visit that has also had another customer, because they may be that person's.
func Export(e *privacy.Export) error {
	const own = customers.RecordsSQL
	err := e.CustomerRows("visits", `SELECT vehicle AS vin, created_at, nullif(input ->> 'order', '') AS "order",
			nullif(stage, '') AS stage, nullif(expected, '') AS expected,
			nullif(coalesce(corrected, mileage), 0) AS mileage, input ->> 'unit' AS unit,
			(SELECT nullif(json_group_array(json(CASE WHEN sole THEN json_remove(value, '$.commitment')
				ELSE json_object('work', value ->> 'work') END)), '[]') FROM json_each(input, '$.lines')
				WHERE value ->> 'work' IS NOT NULL) AS lines_json,
			CASE WHEN sole THEN input ->> 'notes' END AS notes,
			CASE WHEN sole THEN input ->> 'driver' END AS driver,
			(SELECT nullif(json_group_array(value), '[]') FROM amounts a JOIN records r USING (leaf)
				WHERE sole AND r.id = work_id AND a.state <> 'erased') AS prices_json
		FROM (
			SELECT *, coalesce(customer, ?1) IN `+own+` AND coalesce(booked_by, ?1) IN `+own+` AND NOT EXISTS (
				SELECT 1 FROM visit_former_customers f WHERE f.visit = visits.id AND f.customer NOT IN `+own+`
			) AS sole FROM visits WHERE customer IN `+own+` OR booked_by IN `+own+`
		) ORDER BY id`)
	return errors.Join(err, e.CustomerRows("approvals", `SELECT vehicle AS vin, input ->> 'order' AS "order",
			nullif(at, 0) AS decided_at, kind AS decision, nullif(work, '') AS work, nullif(amount, 'null') AS amount_json,
			nullif(channel, '') AS channel, nullif(note, '') AS note
		FROM visit_events e JOIN visits ON visits.id = visit
		WHERE e.customer IN `+own+` AND kind IN ('approved', 'declined') ORDER BY e.id`))
}
