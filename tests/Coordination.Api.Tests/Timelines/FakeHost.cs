using Coordination.Api.Timelines;

namespace Coordination.Api.Tests.Timelines;

/// <summary>A member on which the users <c>APP.NUMBER</c> belong to applications, and only root reads names with <c>secret</c>.</summary>
internal sealed class FakeHost : ITimelineHost
{
    /// <summary>Looking up this user fails.</summary>
    public const string BrokenUser = "broken";

    public bool MarksLeaseEnds { get; set; } = true;

    public long UsableDiskBytes { get; set; } = long.MaxValue;

    public string GetMemberName(ulong member) => $"m{member}";

    public string? FindApplication(string user) => user == BrokenUser ? throw new InvalidOperationException("The lookup is broken.")
        : user.Split('.') is [var application, _] ? application
        : null;

    public string? FindLeaseOwner(long lease) => null;

    public bool CanRead(string user, string name) => user == "root" || !name.Contains("secret", StringComparison.Ordinal);

    public long ReadUsableDiskBytes() => UsableDiskBytes;
}
