package authz

// The staff permissions for customers' profiles.
const (
	ViewProfiles   Permission = "profiles.view"   // open a profile; other permissions determine what it shows
	MergeCustomers Permission = "customers.merge" // review uncertain matches, merge records and undo merges
)
