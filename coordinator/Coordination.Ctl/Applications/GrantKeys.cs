using Coordination.Recipes;
using static Coordination.Ctl.Applications.KeyAccess;

namespace Coordination.Ctl.Applications;

/// <summary>The keys that each grant needs. <c>coordctl app sync</c> gives a new prefix to existing applications.</summary>
internal static class GrantKeys
{
    private const string Services = ServiceRegistry.PrefixDefault;
    private const string Entered = ".entered/*";

    public static IEnumerable<KeyAccess> Of(Grant grant) => (grant.Verb, grant.Target) switch
    {
        ("register", var name) => [Write($"{Services}{name}/*"), Read($"{DrainReport.PrefixOf(Services)}*")],
        ("discover", var name) =>
            [Read(Below(Services, name)), Read($"{RolloutKeys.Default.Prefix}*"), Read($"{DocumentSplits.PrefixOf(Services)}*")],
        ("lock", var name) => [Write(Below(ShortNames.Locks, name)), .. Beside(ShortNames.Locks, name, WaiterKeys.DelaySuffix, Entered)],
        ("campaign", var name) =>
        [
            Write(Below(ShortNames.Elections, name)),
            .. Beside(ShortNames.Elections, name, ".holders/*", Entered, $"{SuccessionKeys.Prefix}*"),
        ],
        ("queue", var name) => [Write(Below(ShortNames.Queues, name))],
        ("job", var name) => [Write(Below(JobRun.Prefix, name))],
        ("config", var name) =>
            [Read(Below(NamedConfiguration.Prefix, name)), Write(Below($"config-readers/{NamedConfiguration.Prefix}", name))],
        ("read", var pattern) => [Read(pattern)],
        ("write", var pattern) => [Write(pattern)],
        ("role", "proxy") => [.. ProxyRole.Reads.Select(Read), .. ProxyRole.Writes.Select(Write)],
        ("role", "backup") => [Read("*"), Write(BackupState.Key), Write($"{ShortNames.Elections}backup-*")],
        _ => [],
    };

    /// <summary>The slash keeps <c>orders</c> from covering <c>orders-admin</c>.</summary>
    private static string Below(string prefix, string name) => name.EndsWith('*') ? prefix + name : $"{prefix}{name}/*";

    private static IEnumerable<KeyAccess> Beside(string prefix, string name, params string[] suffixes) =>
        name.EndsWith('*') ? [] : suffixes.Select(suffix => Write(prefix + name + suffix));
}
