using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>The environment variables in which <c>coordctl lock</c> and etcdctl name their lock to a program.</summary>
internal static class LockVariables
{
    private const string KeyVariable = "ETCD_LOCK_KEY";
    private const string TokenVariable = "ETCD_LOCK_REV";

    public static Dictionary<string, string> Describe(LockHandle handle) =>
        new() { [KeyVariable] = handle.Key.ToString(), [TokenVariable] = $"{handle.FencingToken.Value}" };

    /// <summary>Returns the key and token of the lock under which this process runs, so that the doctor finds deadlocks.</summary>
    public static Dictionary<string, string>? FindHolds() =>
        Environment.GetEnvironmentVariable(KeyVariable) is { } key && Environment.GetEnvironmentVariable(TokenVariable) is { } token
            ? new() { [key] = token }
            : null;
}
