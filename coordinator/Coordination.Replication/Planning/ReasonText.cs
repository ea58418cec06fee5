namespace Coordination.Replication.Planning;

/// <summary>Describes a <see cref="Reason"/>.</summary>
public static class ReasonText
{
    /// <summary>Returns the rest of a sentence that begins with a member.</summary>
    public static string Describe(this Reason reason) => reason switch
    {
        Reason.Unreachable => "does not respond",
        Reason.Leaving => "is stopping or leaving the group",
        Reason.StalledDisk => "has a stalled disk",
        Reason.Behind => "has not caught up",
        Reason.FullDisk => "has a full disk",
        Reason.NoMajority => "reaches no majority with working disks",
        Reason.Unproven => "has just had a fault",
        Reason.CutLink => "cannot reach all members",
        Reason.SlowLink => "has slow network links",
        _ => "is not the preferred leader",
    };
}
