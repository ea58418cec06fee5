namespace Coordination.Replication.Members;

/// <summary>The majority arithmetic of all decisions above the Raft core.</summary>
public static class Majority
{
    /// <summary>Returns the size of the smallest majority.</summary>
    public static int Of(int voters) => (voters / 2) + 1;

    /// <summary>Returns whether a majority of some voters meets a condition.</summary>
    public static bool Exists<T>(IReadOnlyCollection<T> voters, Func<T, bool> counts)
    {
        ArgumentNullException.ThrowIfNull(voters);
        return voters.Count(counts) >= Of(voters.Count);
    }
}
