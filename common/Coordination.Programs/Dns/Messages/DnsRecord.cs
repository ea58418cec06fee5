namespace Coordination.Programs;

/// <summary>The target of a DNS record of type SRV (RFC 2782), or of type PTR, which has no port.</summary>
/// <param name="Host">The host name, without the final dot.</param>
/// <param name="Port">The port; 0 for a PTR record.</param>
internal readonly record struct DnsRecord(string Host, ushort Port);
