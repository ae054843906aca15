package handovers

import (
	"strings"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

// defaults lists the only flows that exist, grouped by sender. None runs until it is started or given a schedule.
var defaults = []Flow{
	aggregated(arrow("survey", authz.Marketing, consent.Research, Interest, 730, "topic score")),
	arrow("survey", authz.AfterSales, consent.ServiceCare, Consent, 90, "name email phone date vin score comment"),
	arrow("campaign", authz.Loyalty, consent.Marketing, Consent, 180, "date campaign segment"),
	arrow("campaign", authz.AfterSales, consent.Marketing, Consent, 90, "date campaign"),
	arrow("campaign", authz.Commerce, consent.Marketing, Consent, 90, "campaign segment"),
	arrow("campaign", authz.Sales, consent.Marketing, Consent, 90, "name email phone date campaign response"),
	arrow("loyalty", authz.Marketing, consent.Marketing, Consent, 365, "date tier points"),
	arrow("loyalty", authz.Sales, consent.Marketing, Consent, 180, "name tier offer"),
	aggregated(arrow("service", authz.Marketing, consent.Marketing, Consent, 365, "work")),
	arrow("service", authz.Insurance, consent.Insurance, Consent, 365, "date vin work mileage"),
	arrow("service", authz.Connected, consent.Marketing, Consent, 180, "vin work due"),
	arrow("service", authz.Finance, consent.Fulfilment, Consent, 365, "date vin work mileage"),
	arrow("online_order", authz.Marketing, consent.Marketing, Consent, 180, "date product"),
	arrow("online_order", authz.Sales, consent.Fulfilment, Contract, 365, "name email phone date product status amount"),
	arrow("insurance", authz.AfterSales, consent.Fulfilment, Contract, 365, "vin product status ends"),
	arrow("insurance", authz.Sales, consent.Insurance, Consent, 90, "product ends"),
	arrow("subscription", authz.Marketing, consent.Marketing, Consent, 180, "product ends"),
	arrow("subscription", authz.AfterSales, consent.ServiceCare, Consent, 90, "date vin mileage fault"),
	arrow("finance", authz.Marketing, consent.Marketing, Consent, 180, "product ends"),
	arrow("finance", authz.Sales, consent.Fulfilment, Contract, 365, "name vin product status ends"),
	arrow("sale", authz.Marketing, consent.Marketing, Consent, 365, "date model"),
	arrow("sale", authz.Finance, consent.Fulfilment, Consent, 365, "name date vin model amount"),
	arrow("study", authz.Intelligence, consent.Research, Interest, 730, "date title topic summary"),
	arrow("study", authz.Marketing, consent.Research, Interest, 730, "date title summary"),
}

func arrow(kind string, to authz.Function, purpose consent.Purpose, basis Basis, days int64, fields string) Flow {
	return Flow{
		Route: Route{From: facts.Kinds[kind].Owner, To: to, Kind: kind},
		Terms: Terms{Purpose: purpose, Basis: basis, Fields: strings.Fields(fields), RetentionDays: days, Method: Inbox},
	}
}

func aggregated(flow Flow) Flow {
	flow.Aggregate = true
	return flow
}
