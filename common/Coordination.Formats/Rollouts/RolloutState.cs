namespace Coordination.Formats;

/// <summary>The states of a <see cref="Rollout"/>, as they are stored and shown.</summary>
internal static class RolloutState
{
    public const string Running = "running";

    /// <summary>The new version gets all requests.</summary>
    public const string Completed = "completed";

    /// <summary>The new version was worse, and the old one gets all requests.</summary>
    public const string RolledBack = "rolled back";

    /// <summary>An operator sent all requests back to the old version.</summary>
    public const string Aborted = "aborted";

    /// <summary>An operator changed the split in the configuration document, which applies again.</summary>
    public const string Superseded = "superseded";

    public static bool IsKnown(string state) => state is Running or Completed or RolledBack or Aborted or Superseded;
}
