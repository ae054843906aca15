// Package selfservice handles portal users' requests about their vehicles. Users can book a service, approve or
// decline an estimate, upload a receipt from another garage, and request a correction.
//
// Every request first reads the vehicle's current history. A request therefore fails once the log shows that the
// vehicle was sold, and also while the log is unavailable. If the desk's member may not read the history, the desk
// cannot detect a sale. Users then see only the repair orders that they booked or that are in their name. Users
// never see repair orders or cases from before they owned the vehicle. Records are signed with the portal's shared
// key, and do not identify the user.
package selfservice
