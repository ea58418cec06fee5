using System.Text.Json.Serialization;
using Orleans.Runtime;

namespace Coordination.Silo.Clustering;

/// <summary>The stored form of a silo's membership entry. Nodes of different versions share it: add members, never change them.</summary>
internal sealed record MembershipRecord
{
    public required string Silo { get; init; }

    public required SiloStatus Status { get; init; }

    public required string Name { get; init; }

    public required string Host { get; init; }

    public string? Role { get; init; }

    public int ProxyPort { get; init; }

    public int UpdateZone { get; init; }

    public int FaultZone { get; init; }

    public required DateTime Started { get; init; }

    public required DateTime Alive { get; init; }

    public IReadOnlyList<MembershipSuspicion> Suspicions { get; init; } = [];

    public static MembershipRecord From(MembershipEntry entry) => new()
    {
        Silo = entry.SiloAddress.ToParsableString(),
        Status = entry.Status,
        Name = entry.SiloName ?? string.Empty,
        Host = entry.HostName ?? string.Empty,
        Role = entry.RoleName,
        ProxyPort = entry.ProxyPort,
        UpdateZone = entry.UpdateZone,
        FaultZone = entry.FaultZone,
        Started = InUtc(entry.StartTime),
        Alive = InUtc(entry.IAmAliveTime),
        Suspicions =
        [
            .. from vote in entry.SuspectTimes ?? []
               select new MembershipSuspicion(vote.Item1.ToParsableString(), InUtc(vote.Item2)),
        ],
    };

    public MembershipEntry ToEntry() => new()
    {
        SiloAddress = SiloAddress.FromParsableString(Silo),
        Status = Status,
        SiloName = Name,
        HostName = Host,
        RoleName = Role,
        ProxyPort = ProxyPort,
        UpdateZone = UpdateZone,
        FaultZone = FaultZone,
        StartTime = Started,
        IAmAliveTime = Alive,
        SuspectTimes = [.. Suspicions.Select(vote => Tuple.Create(SiloAddress.FromParsableString(vote.By), vote.At))],
    };

    private static DateTime InUtc(DateTime time) =>
        time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : DateTime.SpecifyKind(time, DateTimeKind.Utc);
}

/// <summary>A silo's vote that another silo is dead.</summary>
internal sealed record MembershipSuspicion(string By, DateTime At);

/// <summary>The JSON format of entries. Statuses are written by name to be readable.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MembershipRecord))]
internal sealed partial class MembershipJson : JsonSerializerContext;
