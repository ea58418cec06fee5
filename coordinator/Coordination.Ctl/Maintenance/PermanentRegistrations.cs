using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Maintenance;

/// <summary>Collects the restored registrations without a lease. No renewal can confirm them, so the operator has to.</summary>
internal sealed class PermanentRegistrations
{
    private const int ShownMax = 10;

    private static readonly Key Prefix = ServiceRegistry.PrefixDefault;

    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>Processes the next change in the history.</summary>
    public void Apply(ReadOnlyMemory<byte> key, bool isPermanent)
    {
        if (key.Span.StartsWith(Prefix.Bytes.Span) && InstanceDocument.FindName(Prefix, key) is var (service, id))
        {
            var name = $"{Uri.EscapeDataString(service)}/{Uri.EscapeDataString(id)}";
            _ = isPermanent ? _names.Add(name) : _names.Remove(name);
        }
    }

    public string? FindWarning() => _names.Count == 0 ? null
        : "Warning: these restored instances have no lease, and get traffic even if they were deregistered after the backup: "
            + string.Join(", ", _names.Take(ShownMax)) + (_names.Count > ShownMax ? $" and {_names.Count - ShownMax} more" : "")
            + ". If another service now has such an address, the old route reaches it. In that case, stop the proxies until you have "
            + "deregistered the instance. 'coordctl services NAME' shows the addresses.";
}
