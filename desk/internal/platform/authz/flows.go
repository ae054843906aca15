package authz

// ManageFlows lets staff configure the data flows between business functions, and the destinations of webhooks.
const ManageFlows Permission = "flows.manage"
