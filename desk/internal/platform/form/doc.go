// Package form describes forms, their submitted values and their validation errors, independently of HTTP.
//
// A service declares a [Spec] and returns [Errors]; package ui reads a [Submission] from the request and renders a
// [View] with its "form" template. A rejected form is shown again with everything that the user typed.
// [Spec.Validate] checks only presence and length: the meaning of a value is the service's responsibility.
package form
