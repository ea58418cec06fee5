using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Converts the declared settings of a service to its policy. Invalid settings are rejected one by one.</summary>
internal static class PolicyReader
{
    public const string RoleProblem = "is not 'leader', 'follower' or 'any'";

    private const int EjectAfterMax = 1_000;
    private const int RetriesMax = 10;
    private const string BalancingProblem = "is not 'adaptive', 'power-of-two', 'round-robin', 'least-requests', 'random' or 'hash'";

    public static ServicePolicy Read(ServiceEntry entry, string service, string source, ICollection<Refusal> refusals)
    {
        var fields = new FieldReader($"service {service}", source, refusals);
        return new ServicePolicy
        {
            Expose = entry.Expose,
            Http = fields.Read<UpstreamProtocol>("http", entry.Http, "is neither '1.1' nor '2'", text => text switch
            {
                "1.1" => UpstreamProtocol.Http1,
                "2" => UpstreamProtocol.Http2,
                _ => null,
            }),
            Balancing = fields.Read("balancing", entry.Balancing, BalancingProblem, FindBalancing) ?? ImpliedBy(entry),
            Hash = fields.Read("hash", entry.Hash, HashKey.Problem, HashKey.Find),
            Sticky = fields.ReadText("sticky", entry.Sticky, "is not a cookie name", DeclarationCheck.IsToken),
            SlowStart = fields.Read("slowStart", entry.SlowStart, Durations.Problem, Durations.Find),
            Panic = fields.Read<double>("panic", entry.Panic, "is not a percentage such as '30%'", ResilienceReader.FindShare),
            Split = ReadSplit(entry.Split, fields),
            Probe = ReadProbe(entry.Health, fields),
            HealthInterval = fields.ReadTime("health interval", entry.Health?.Interval),
            HealthTimeout = fields.ReadTime("health timeout", entry.Health?.Timeout),
            EjectAfter = fields.ReadCount("ejectAfter", entry.EjectAfter, 0, EjectAfterMax),
            Retries = fields.ReadCount("retries", entry.Retries, 0, RetriesMax),
            TryTimeout = fields.ReadTime("tryTimeout", entry.TryTimeout),
            Timeout = fields.ReadTime("timeout", entry.Timeout),
            IdleTimeout = fields.ReadTime("idleTimeout", entry.IdleTimeout),
            Hedge = fields.ReadTime("hedge", entry.Hedge),
            Breaker = ResilienceReader.ReadBreaker(entry.Breaker, fields),
            Concurrency = ResilienceReader.ReadConcurrency(entry.Concurrency, fields),
            Rate = ResilienceReader.ReadRate(entry.Rate, fields),
            Mirror = ResilienceReader.ReadMirror(entry.Mirror, fields),
            TlsName = fields.ReadText("tlsName", entry.TlsName, "is not a host name", IsHostName),
            ProxyProtocol = fields.Read<int>("proxyProtocol", entry.ProxyProtocol, "is not 'v1', 'v2' or 'none'", text => text switch
            {
                "none" => 0,
                "v1" => 1,
                "v2" => 2,
                _ => null,
            }),
            Role = fields.Read("role", entry.Role, RoleProblem, ServiceLeader.FindRole),
            Reads = fields.Read("reads", entry.Reads, RoleProblem, ServiceLeader.FindRole),
            LeaderWait = fields.Read("leaderWait", entry.LeaderWait, Durations.Problem, Durations.Find),
            CloseFormerLeader = entry.CloseFormerLeader,
            CloseCritical = entry.CloseCritical,
        };
    }

    /// <summary>Returns hashing if a hash key is declared without an algorithm.</summary>
    private static BalancingAlgorithm? ImpliedBy(ServiceEntry entry) =>
        entry is { Balancing: null, Hash: { } hash } && HashKey.Find(hash) is not null ? BalancingAlgorithm.Hash : null;

    private static BalancingAlgorithm? FindBalancing(string text) => text switch
    {
        "adaptive" => BalancingAlgorithm.Adaptive,
        "power-of-two" => BalancingAlgorithm.PowerOfTwo,
        "round-robin" => BalancingAlgorithm.RoundRobin,
        "least-requests" => BalancingAlgorithm.LeastRequests,
        "random" => BalancingAlgorithm.Random,
        "hash" => BalancingAlgorithm.Hash,
        _ => null,
    };

    private static bool IsHostName(string text) => Uri.CheckHostName(text) == UriHostNameType.Dns;

    /// <summary>Reads the probe. If several kinds are declared, the first of path, gRPC and TCP applies.</summary>
    private static Probe? ReadProbe(HealthEntry? entry, FieldReader fields)
    {
        var kinds = (entry?.Path is null ? 0 : 1) + (entry?.Grpc is null ? 0 : 1) + (entry?.Tcp is null ? 0 : 1);
        if (kinds > 1)
        {
            fields.Refuse("health", "path, grpc, tcp", "are alternative probes: only the first of these applies");
        }

        if (entry?.Path is { } path)
        {
            if (path is not ([] or ['/'] or ['/', not ('/' or '\\'), ..]) || path.Any(static character => character <= ' '))
            {
                fields.Refuse("health path", path, "is not a path");
                return null;
            }

            return path.Length == 0 ? Probe.None : new Probe(ProbeKind.Http, path);
        }

        if (entry?.Grpc is { } service)
        {
            if (service.Length > 0 && !DeclarationCheck.IsGrpcService(service))
            {
                fields.Refuse("health grpc", service, "is not the name of a gRPC service");
                return null;
            }

            return new Probe(ProbeKind.Grpc, service);
        }

        return entry?.Tcp switch
        {
            null => null,
            true => Probe.Tcp,
            false => Probe.None,
        };
    }

    /// <summary>Reads the traffic split as a whole: leaving out one invalid share would change all proportions.</summary>
    private static IReadOnlyList<SplitShare>? ReadSplit(IReadOnlyList<SplitEntry>? shares, FieldReader fields)
    {
        if (shares is null)
        {
            return null;
        }

        foreach (var share in shares)
        {
            if (share is not { Weight: >= 0 and <= SplitShare.WeightMax })
            {
                fields.Refuse("split", $"{share}", $"has a share without a weight from 0 to {SplitShare.WeightMax}");
                return null;
            }
        }

        return [.. shares.Select(share => new SplitShare(share.Version, share.Tag, share.Weight!.Value))];
    }
}
