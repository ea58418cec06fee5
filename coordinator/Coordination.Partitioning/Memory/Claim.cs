namespace Coordination.Partitioning.Memory;

/// <summary>A request for <see cref="ClientMemory"/>.</summary>
/// <param name="Use">What it is for.</param>
/// <param name="Bytes">The additional memory.</param>
/// <param name="Priority">The priority of its call.</param>
/// <param name="SparedBytes">The memory that must stay available to other connections or applications.</param>
/// <param name="HeldBytes">The memory that the same message has already.</param>
internal readonly record struct Claim(
    MemoryUse Use, long Bytes, Priority Priority = Priority.Normal, long SparedBytes = 0, long HeldBytes = 0)
{
    public bool IsData => Use >= MemoryUse.Result;
}
