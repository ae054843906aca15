<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08">
  <BkToCstmrStmt>
    <Stmt>
      <Ntry>
        <Amt Ccy="EUR">300.000</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
        <BookgDt><Dt>2026-12-21</Dt></BookgDt><AcctSvcrRef>B1</AcctSvcrRef>
        <NtryDtls>
          <TxDtls>
            <Amt Ccy="EUR">240</Amt><RltdPties><Dbtr><Pty><Nm>Vans</Nm></Pty></Dbtr></RltdPties>
            <RmtInf><Ustrd>inv 2026 00001,</Ustrd><Strd><RfrdDocInf><Nb>INV-2026-00003</Nb></RfrdDocInf></Strd></RmtInf>
          </TxDtls>
          <TxDtls><Refs><EndToEndId>NOTPROVIDED</EndToEndId></Refs><Amt Ccy="EUR">60</Amt><RmtInf><Ustrd>Thanks</Ustrd></RmtInf></TxDtls>
        </NtryDtls>
      </Ntry>
      <Ntry>
        <Amt Ccy="EUR">80.5</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
        <BookgDt><DtTm>2026-12-22T09:00:00+01:00</DtTm></BookgDt><AcctSvcrRef>B2</AcctSvcrRef>
        <AddtlNtryInf>Rent INV-2026-00001</AddtlNtryInf>
      </Ntry>
      <Ntry>
        <Amt Ccy="EUR">120.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>PDNG</Cd></Sts>
        <AddtlNtryInf>INV-2026-00002</AddtlNtryInf>
      </Ntry>
    </Stmt>
  </BkToCstmrStmt>
</Document>
