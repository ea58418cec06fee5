using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Converts the metadata of an instance, which are all text, to entries.</summary>
internal sealed class MetadataReader
{
    private readonly IReadOnlyDictionary<string, string> _metadata;
    private readonly List<string> _errors = [];

    private MetadataReader(IReadOnlyDictionary<string, string> metadata)
    {
        _metadata = metadata;
    }

    /// <summary>Returns the declared route, or null if it is missing or invalid.</summary>
    public static RouteEntry? ReadRoute(IReadOnlyDictionary<string, string> metadata, out IReadOnlyList<string> errors)
    {
        var reader = new MetadataReader(metadata);
        var entry = new RouteEntry
        {
            Path = metadata.GetValueOrDefault(MetadataKeys.Path),
            Strip = reader.Boolean(MetadataKeys.Strip),
            Hosts = reader.List(MetadataKeys.Host),
            Headers = reader.Pairs(MetadataKeys.Header, hasParameters: false),
            Grpc = reader.List(MetadataKeys.Grpc),
            Order = reader.Number(MetadataKeys.Order),
            Port = metadata.GetValueOrDefault(MetadataKeys.Port),
            GrpcPort = metadata.GetValueOrDefault(MetadataKeys.GrpcPort),
            KeepHost = reader.Boolean(MetadataKeys.KeepHost),
            Rewrite = reader.Boolean(MetadataKeys.Rewrite),
            RequestHeaders = reader.Changes(MetadataKeys.RequestSet, MetadataKeys.RequestAppend, MetadataKeys.RequestRemove),
            ResponseHeaders = reader.Changes(MetadataKeys.ResponseSet, MetadataKeys.ResponseAppend, MetadataKeys.ResponseRemove),
        };
        errors = reader._errors;
        return errors.Count == 0 && entry != new RouteEntry() ? entry : null;
    }

    /// <summary>Returns the declared settings of the service.</summary>
    public static ServiceEntry ReadService(IReadOnlyDictionary<string, string> metadata, out IReadOnlyList<string> errors)
    {
        var reader = new MetadataReader(metadata);
        var entry = new ServiceEntry
        {
            // An unreadable value must not publish a service that was meant to be hidden.
            Expose = metadata.ContainsKey(MetadataKeys.Expose) ? reader.Boolean(MetadataKeys.Expose) ?? false : null,
            Http = metadata.GetValueOrDefault(MetadataKeys.Http),
            Balancing = metadata.GetValueOrDefault(MetadataKeys.Balancing),
            Hash = metadata.GetValueOrDefault(MetadataKeys.Hash),
            Sticky = metadata.GetValueOrDefault(MetadataKeys.Sticky),
            SlowStart = metadata.GetValueOrDefault(MetadataKeys.SlowStart),
            Panic = metadata.GetValueOrDefault(MetadataKeys.Panic),
            Health = new HealthEntry
            {
                Path = metadata.GetValueOrDefault(MetadataKeys.HealthPath),
                Tcp = reader.Boolean(MetadataKeys.HealthTcp),
                Grpc = metadata.GetValueOrDefault(MetadataKeys.HealthGrpc),
                Interval = metadata.GetValueOrDefault(MetadataKeys.HealthInterval),
                Timeout = metadata.GetValueOrDefault(MetadataKeys.HealthTimeout),
            },
            EjectAfter = reader.Number(MetadataKeys.EjectAfter),
            Retries = reader.Number(MetadataKeys.Retries),
            TryTimeout = metadata.GetValueOrDefault(MetadataKeys.TryTimeout),
            Timeout = metadata.GetValueOrDefault(MetadataKeys.Timeout),
            IdleTimeout = metadata.GetValueOrDefault(MetadataKeys.IdleTimeout),
            Hedge = metadata.GetValueOrDefault(MetadataKeys.Hedge),
            Breaker = new BreakerEntry
            {
                Failures = metadata.GetValueOrDefault(MetadataKeys.Breaker),
                Window = metadata.GetValueOrDefault(MetadataKeys.BreakerWindow),
                Requests = reader.Number(MetadataKeys.BreakerRequests),
                Time = metadata.GetValueOrDefault(MetadataKeys.BreakerTime),
            },
            Concurrency = new ConcurrencyEntry
            {
                Service = reader.Number(MetadataKeys.Concurrency),
                Instance = reader.Number(MetadataKeys.InstanceConcurrency),
                Queue = reader.Number(MetadataKeys.Queue),
                QueueTime = metadata.GetValueOrDefault(MetadataKeys.QueueTime),
            },
            Rate = new RateEntry
            {
                Limit = metadata.GetValueOrDefault(MetadataKeys.Rate),
                Burst = reader.Number(MetadataKeys.RateBurst),
                By = metadata.GetValueOrDefault(MetadataKeys.RateBy),
            },
            Mirror = new MirrorEntry
            {
                Service = metadata.GetValueOrDefault(MetadataKeys.Mirror),
                Version = metadata.GetValueOrDefault(MetadataKeys.MirrorVersion),
                Share = metadata.GetValueOrDefault(MetadataKeys.MirrorShare),
                BodyMax = reader.Number(MetadataKeys.MirrorBody),
            },
            TlsName = metadata.GetValueOrDefault(MetadataKeys.TlsName),
            ProxyProtocol = metadata.GetValueOrDefault(MetadataKeys.ProxyProtocol),
            Role = metadata.GetValueOrDefault(MetadataKeys.Role),
            Reads = metadata.GetValueOrDefault(MetadataKeys.Reads),
            LeaderWait = metadata.GetValueOrDefault(MetadataKeys.LeaderWait),
            CloseFormerLeader = reader.Boolean(MetadataKeys.CloseFormerLeader),
            CloseCritical = reader.Boolean(MetadataKeys.CloseCritical),
        };
        errors = reader._errors;
        return entry;
    }

    private bool? Boolean(string key) => _metadata.GetValueOrDefault(key) switch
    {
        null => null,
        var text when text.Trim().ToLowerInvariant() is "true" or "yes" or "on" or "1" => true,
        var text when text.Trim().ToLowerInvariant() is "false" or "no" or "off" or "0" => false,
        var text => Refuse<bool>(key, text, "is neither 'true' nor 'false'"),
    };

    private int? Number(string key) => _metadata.GetValueOrDefault(key) switch
    {
        null => null,
        var text when int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) => number,
        var text => Refuse<int>(key, text, "is not a whole number"),
    };

    private string[]? List(string key) => _metadata.TryGetValue(key, out var text)
        ? text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        : null;

    private Dictionary<string, string>? Pairs(string key, bool hasParameters = true)
    {
        if (!_metadata.TryGetValue(key, out var text))
        {
            return null;
        }

        var pairs = HeaderList.Find(text, hasParameters);
        if (pairs is null)
        {
            Refuse<bool>(key, text, "is not a list of different 'name=value' pairs, separated by semicolons");
        }

        return pairs;
    }

    private HeaderEntry? Changes(string set, string append, string remove)
    {
        var entry = new HeaderEntry { Set = Pairs(set), Append = Pairs(append), Remove = List(remove) };
        return entry == new HeaderEntry() ? null : entry;
    }

    private T? Refuse<T>(string key, string text, string problem)
        where T : struct
    {
        _errors.Add($"{key} '{text}' {problem}.");
        return null;
    }
}
