namespace Coordination.Client;

/// <summary>Why a lease is revoked, for the timelines of its locks, elections and registrations. etcd and 0.3.0 ignore it.</summary>
/// <param name="Name">The reason in the protocol.</param>
/// <param name="Detail">An explanation for people.</param>
internal sealed record RevocationReason(string Name, string Detail = "")
{
    /// <summary>Servers keep no more.</summary>
    private const int DetailLengthMax = 200;

    /// <summary>Gets the reason of a holder that gives up because it could not renew in time.</summary>
    public static RevocationReason Expired { get; } = new("expired");

    /// <summary>Gets the reason for the lease of a process that has ended.</summary>
    public static RevocationReason Crashed { get; } = new("crashed");

    public static RevocationReason Failed(string error) => new("failed", error[..Math.Min(error.Length, DetailLengthMax)]);
}
