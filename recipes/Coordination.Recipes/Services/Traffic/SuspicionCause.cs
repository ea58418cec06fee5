namespace Coordination.Recipes;

/// <summary>Why an address may no longer belong to the process that registered it.</summary>
internal enum SuspicionCause
{
    /// <summary>Another process has registered the address for another service.</summary>
    Claimed,

    /// <summary>A connection was not accepted in time.</summary>
    Silent,

    /// <summary>A connection was refused.</summary>
    Refused,
}
