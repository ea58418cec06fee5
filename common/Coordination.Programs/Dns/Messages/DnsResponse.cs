namespace Coordination.Programs;

/// <summary>A response of a DNS server.</summary>
/// <param name="Id">The id of the query.</param>
/// <param name="IsTruncated">Whether records are missing, so that the query has to be repeated by TCP.</param>
/// <param name="Error">The error code (RFC 1035, section 4.1.1); 0 for none.</param>
/// <param name="Records">The records of the requested type.</param>
internal sealed record DnsResponse(ushort Id, bool IsTruncated, int Error, IReadOnlyList<DnsRecord> Records)
{
    private const int NameError = 3;

    /// <summary>Gets a value that indicates whether other servers would respond alike: there are records, or the name has none.</summary>
    public bool IsFinal => Error is 0 or NameError;
}
