// Package submit is the desk's only path to the log.
//
// Service.Commit stores a service's change, its audit event, the signed records with their attachments and amounts,
// and the job that submits them, all in one transaction. Once Commit has returned, the records reach the log without
// further action, across outages and crashes. They are submitted in signing order. Submitting the same bytes twice is
// harmless, because the log reports them as already present.
//
// The form ID is the idempotency key: a form is committed at most once. Record IDs derive from it, so the log also
// refuses a form that is submitted again after the desk was restored from a backup.
//
// A committed record is not yet acknowledged. If the log refuses it, the record and its content are retained until a
// user retries, corrects or discards it. After a log recovery, records that the new log lacks are signed again with
// their original event times.
package submit
