namespace Coordination.Programs;

/// <summary>The result of a query (RFC 1035, section 4.1.1, and RFC 6891, section 9).</summary>
internal enum DnsResponseCode
{
    NoError = 0,
    FormatError = 1,
    ServerFailure = 2,
    NoSuchName = 3,
    NotImplemented = 4,
    Refused = 5,
    BadVersion = 16,
}
