-- +goose Up

-- The part of a payment that settles nothing yet. It is negative for a refund that exceeds the customer's payments.
ALTER TABLE account_entries ADD COLUMN unallocated INTEGER NOT NULL DEFAULT 0;
ALTER TABLE account_entries ADD COLUMN reverses INTEGER REFERENCES account_entries; -- the payment that this entry undoes
CREATE INDEX account_entries_unallocated ON account_entries (customer, id) WHERE unallocated <> 0;
CREATE INDEX account_entries_reversals ON account_entries (reverses) WHERE reverses IS NOT NULL;
CREATE INDEX account_entries_by_bank_reference ON account_entries (reference) WHERE kind = 'payment';
CREATE INDEX account_entries_by_invoice ON account_entries (invoice);
CREATE INDEX account_entries_journal ON account_entries (day, id);
CREATE INDEX invoices_by_reference ON invoices (lower(content ->> 'reference'));
CREATE INDEX invoices_by_buyer ON invoices (lower(content ->> '$.buyer.name'));

-- Append-only. A row applies part of a payment to an invoice or a refund, and a negative row reverses that.
CREATE TABLE allocations (
    id       INTEGER PRIMARY KEY,
    customer INTEGER NOT NULL,
    payment  INTEGER NOT NULL REFERENCES account_entries,
    invoice  INTEGER REFERENCES invoices,
    refund   INTEGER REFERENCES account_entries,
    amount   INTEGER NOT NULL CHECK (amount <> 0),
    named    INTEGER NOT NULL, -- the payer or a user chose the invoice
    CHECK ((invoice IS NULL) <> (refund IS NULL))
) STRICT;
CREATE INDEX allocations_by_customer ON allocations (customer);
CREATE INDEX allocations_by_payment ON allocations (payment);
CREATE INDEX allocations_by_invoice ON allocations (invoice);

-- The rest derives rows that explain the stored outstanding amounts, which do not change.
CREATE TABLE paid_before (invoice INTEGER PRIMARY KEY, customer INTEGER NOT NULL, amount INTEGER NOT NULL) STRICT;
INSERT INTO paid_before SELECT id, customer,
    (SELECT coalesce(sum(amount), 0) FROM account_entries WHERE kind <> 'payment'
        AND invoice IN (SELECT i.id UNION ALL SELECT id FROM invoices WHERE credits = i.id)) - outstanding
    FROM invoices i WHERE credits IS NULL;
UPDATE account_entries SET unallocated = -amount WHERE kind = 'payment';
-- A refund could reopen a credited invoice. Its credit note then paid for other invoices instead.
UPDATE account_entries AS e SET unallocated = -p.amount FROM paid_before p
    WHERE p.amount < 0 AND e.invoice = (SELECT max(id) FROM invoices WHERE credits = p.invoice) AND e.kind = 'credit';

INSERT INTO allocations (customer, payment, invoice, amount, named)
    SELECT customer, id, invoice, min(unallocated, remaining), 1 FROM (
        SELECT e.customer, id, invoice, unallocated,
            p.amount + unallocated - sum(unallocated) OVER (PARTITION BY invoice ORDER BY id) AS remaining
        FROM account_entries e JOIN paid_before p USING (invoice) WHERE unallocated > 0)
    WHERE remaining > 0 ORDER BY id;

-- Lay each customer's remaining payments and debts end to end, and allocate where they overlap.
CREATE TABLE credit_spans AS
    SELECT customer, id, amount, sum(amount) OVER (PARTITION BY customer ORDER BY id) AS reach FROM (
        SELECT customer, id, unallocated - (SELECT coalesce(sum(amount), 0) FROM allocations WHERE payment = e.id) AS amount
        FROM account_entries e) WHERE amount > 0;
CREATE INDEX credit_spans_by_reach ON credit_spans (customer, reach);
INSERT INTO allocations (customer, payment, invoice, refund, amount, named)
    SELECT d.customer, c.id, invoice, refund, min(c.reach, d.reach) - max(c.reach - c.amount, d.reach - d.amount), 0
    FROM (SELECT *, sum(amount) OVER (PARTITION BY customer ORDER BY refund, invoice) AS reach FROM (
            SELECT customer, invoice, NULL AS refund,
                amount - (SELECT coalesce(sum(amount), 0) FROM allocations WHERE invoice = p.invoice) AS amount FROM paid_before p
            UNION ALL SELECT customer, NULL, id, -unallocated FROM account_entries WHERE unallocated < 0)
        WHERE amount > 0) d
    CROSS JOIN credit_spans c ON c.customer = d.customer AND c.reach > d.reach - d.amount AND c.reach <= coalesce(
        (SELECT min(reach) FROM credit_spans WHERE customer = d.customer AND reach >= d.reach), d.reach);
UPDATE account_entries AS e SET unallocated = unallocated - a.amount FROM (
    SELECT payment AS entry, sum(amount) AS amount FROM allocations GROUP BY payment
    UNION ALL SELECT refund, -sum(amount) FROM allocations WHERE refund IS NOT NULL GROUP BY refund) a
    WHERE e.id = a.entry;
DROP TABLE paid_before;
DROP TABLE credit_spans;
