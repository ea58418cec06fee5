using Coordination.StateMachine.Store;

namespace Coordination.Storage.State;

/// <summary>
/// A state store on disk. A crash loses only commits after the last <see cref="Flush"/>. One thread commits; all other members are
/// thread-safe and can be called during a commit. Disk errors are <see cref="IOException"/>.
/// </summary>
public interface IDurableStateStore : IStateStore, IDisposable
{
    /// <summary>Gets a task that completes with the first failure to read or write the store. The owner then stops using it.</summary>
    Task<Exception> Failed { get; }

    /// <summary>
    /// Gets the approximate size of the store in bytes, on disk and in memory, including deleted data that still takes space.
    /// </summary>
    long SizeBytes { get; }

    /// <summary>Gets the approximate size of the readable data in bytes, a part of <see cref="SizeBytes"/>.</summary>
    long SizeInUseBytes { get; }

    /// <summary>Makes all commits before this call durable.</summary>
    /// <returns>The index of the last log entry in the durable state.</returns>
    ulong Flush();

    /// <summary>Creates a copy of the store in a new directory with all commits before this call.</summary>
    /// <param name="directory">The directory, which must not exist. Its parent must.</param>
    void Checkpoint(string directory);

    /// <summary>Rewrites the store without deleted data.</summary>
    void Defragment();

    /// <summary>
    /// Deletes all changes of keys in one commit, after which <see cref="IStateStore.HasKeys"/> is false for good. The metadata stay.
    /// <see cref="Defragment"/> then frees the space. For the committing thread.
    /// </summary>
    void DiscardKeys();
}
