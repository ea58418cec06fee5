namespace OrleansCluster;

/// <summary>The time for which a front end held the lock of the vault, by the clock that all processes of a machine share.</summary>
internal sealed record Visit(long FencingToken, long Entered, long Left);
