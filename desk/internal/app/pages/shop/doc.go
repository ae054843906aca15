// Package shop serves the pages for parts and orders, on both the staff site and the portal.
//
// A page is a list of sections built from the shared table and form components, so one template renders them all. Its
// forms post to the page's own address. Pages offer only permitted actions, but rely on the services to enforce
// permissions and to keep clients apart. They are tested end to end in package desk.
package shop
