namespace Coordination.Programs;

/// <summary>The record types that have a meaning here. Clients can ask for any other number.</summary>
internal enum DnsRecordType : ushort
{
    None = 0,
    Address = 1,
    NameServer = 2,
    Alias = 5,
    Authority = 6,
    Pointer = 12,
    Text = 16,
    AddressV6 = 28,
    Service = 33,
    Options = 41,
    IncrementalTransfer = 251,
    Transfer = 252,
    Any = 255,
}
