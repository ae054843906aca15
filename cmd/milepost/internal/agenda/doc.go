// Package agenda drafts and submits a proposal that holds several of the governors' decisions.
//
// Each decision is validated against the state that the earlier ones leave, so a proposal that is applied in order is
// accepted unless other decisions intervene. Submission is safe to repeat: the log recognises the records that it
// already has, so an interrupted run resumes without any local state.
package agenda
