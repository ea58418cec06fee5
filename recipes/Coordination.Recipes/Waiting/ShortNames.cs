using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Applications name a lock <c>x</c>, and its full name is <c>locks/x</c>; elections and queues have their own prefixes. etcd's tools and
/// the classes of the recipes take full names. Neither can change without two holders during an upgrade, so mistakes are reported instead.
/// </summary>
internal static partial class ShortNames
{
    public const string Locks = "locks/";
    public const string Elections = "elections/";
    public const string Queues = "queues/";

    /// <summary>The limit of the read that looks for a namesake. Dev mode recognizes that read by it.</summary>
    public const int SampleKeys = 16;

    private static readonly RangeOptions Sample = new() { Read = WaiterKeys.Leased, Limit = SampleKeys };

    /// <summary>Returns the full name for a short one.</summary>
    /// <exception cref="ArgumentException">The name is empty, or already a full name.</exception>
    public static string Expand(string prefix, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return name.StartsWith(prefix, StringComparison.Ordinal)
            ? throw new ArgumentException($"The prefix {prefix} is added to the name: write '{name[prefix.Length..]}'.", nameof(name))
            : prefix + name;
    }

    /// <summary>Logs a warning if the same name with or without the prefix is in use, too. Never throws.</summary>
    /// <param name="store">The namespace.</param>
    /// <param name="prefix"><see cref="Locks"/> or <see cref="Elections"/>.</param>
    /// <param name="name">The full name.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    public static async Task WarnOfNamesakeAsync(
        CoordinationNamespace store, string prefix, string name, ILogger logger, CancellationToken cancellationToken)
    {
        var hasPrefix = name.StartsWith(prefix, StringComparison.Ordinal);
        var shortName = hasPrefix ? name[prefix.Length..] : name;
        if (shortName.Length == 0)
        {
            return;
        }

        var other = hasPrefix ? shortName : prefix + name;
        try
        {
            var found = await store.KeyValues.GetRangeAsync(KeyRange.Prefix($"{other}/"), Sample, cancellationToken).ConfigureAwait(false);

            // Without the prefix, only the value shows whether a key belongs to a lock or to an election.
            var namesake = found.KeyValues.OrderBy(static key => key.CreateRevision).FirstOrDefault(key =>
                key.Key == $"{other}/{key.Lease}" && (!hasPrefix || HolderDocument.IsOfLock(key.Value.Bytes.Span) == (prefix == Locks)));

            // 'coordctl run' can hold both names with one lease.
            if (namesake is not null && await store.KeyValues.GetAsync($"{name}/{namesake.Lease}", cancellationToken: cancellationToken)
                .ConfigureAwait(false) is { KeyValue: null })
            {
                LogNamesake(logger, name, other, prefix + shortName);
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The user may not read the other name, or the acquisition reports the failure.
        }
    }

    /// <summary>Such a queue keeps its name, because it can have messages of an earlier release.</summary>
    [LoggerMessage(
        7665, LogLevel.Warning,
        "The queue '{FullName}' has its prefix twice, so other clients do not find it. When it is empty, name it '{Name}' in all hosts.")]
    public static partial void LogRepeatedPrefix(ILogger logger, string fullName, string name);

    [LoggerMessage(
        7662, LogLevel.Warning,
        "'{Name}' and '{Other}' are both in use, and do not exclude each other. If they should, write '{FullName}' for etcdctl, "
        + "'coordctl lock' and 'coordctl elect'.")]
    private static partial void LogNamesake(ILogger logger, string name, string other, string fullName);
}
