using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Reads the instances of a registry, and logs a warning once for each value that cannot be read. Thread-safe.</summary>
internal sealed partial class InstanceReader(Key prefix, ILogger logger)
{
    /// <summary>Replaces a value for which a copy of the registry has no memory.</summary>
    public static readonly Value Omitted = "(omitted)";

    /// <summary>The number of warnings to remember. When it is reached, warnings can be repeated.</summary>
    private const int WarningsMax = 10_000;

    /// <summary>The revision of the value that was warned about, by the hash of its key. Keys can be long.</summary>
    private readonly ConcurrentDictionary<int, long> _warnings = new();

    /// <summary>Gets a value that indicates whether an invalid address or port makes an instance unreadable.</summary>
    public bool ChecksAddresses { get; init; }

    /// <summary>Returns the instance, or the reason why it cannot be read. Both are null for keys that belong to no instance.</summary>
    public (ServiceInstance? Instance, UnreadableInstance? Unreadable) Read(KeyValue key)
    {
        if (InstanceDocument.FindName(prefix, key.Key) is not var (service, id))
        {
            return (null, null);
        }

        try
        {
            if (key.Value == Omitted)
            {
                throw new JsonException("it does not fit into the memory of this member; write less metadata.");
            }

            var instance = InstanceDocument.Read(service, id, key, out var portsError);
            instance = ChecksAddresses ? HostAddress.Check(instance) : instance;
            if (portsError is not null && TryRemember(key))
            {
                Log.InvalidPorts(logger, service, id, key.Key, portsError);
            }

            return (instance, null);
        }
        catch (JsonException failure)
        {
            if (TryRemember(key))
            {
                Log.Unreadable(logger, service, id, key.Key, failure.Message);
            }

            return (null, new UnreadableInstance(service, id, key.Key, failure.Message, key.ModRevision));
        }
    }

    public ServiceInstance? Find(KeyValue? key) => key is null ? null : Read(key).Instance;

    /// <summary>Returns false if the value has had a warning already.</summary>
    private bool TryRemember(KeyValue key)
    {
        var hash = key.Key.GetHashCode();
        if (_warnings.TryGetValue(hash, out var revision) && revision >= key.ModRevision)
        {
            return false;
        }

        if (_warnings.Count >= WarningsMax)
        {
            _warnings.Clear();
        }

        _warnings[hash] = key.ModRevision;
        return true;
    }

    private static partial class Log
    {
        [LoggerMessage(
            Level = LogLevel.Warning,
            Message = "Instance {Id} of service {Service} gets no requests because its value cannot be read: {Reason} "
                + "Correct the key {Key}.")]
        public static partial void Unreadable(ILogger logger, string service, string id, Key key, string reason);

        [LoggerMessage(
            EventId = 7460, Level = LogLevel.Warning,
            Message = "Instance {Id} of service {Service} has invalid named ports, which are ignored. {Reason} Correct the key {Key}.")]
        public static partial void InvalidPorts(ILogger logger, string service, string id, Key key, string reason);
    }
}
