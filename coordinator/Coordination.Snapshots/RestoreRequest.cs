using Coordination.Replication.Directories;

namespace Coordination.Snapshots;

/// <summary>A snapshot to restore, and the member to create from it.</summary>
/// <param name="Path">The file.</param>
/// <param name="DataDirectory">The new data directory.</param>
/// <param name="Identity">The member and its new cluster.</param>
public sealed record RestoreRequest(string Path, string DataDirectory, StoredIdentity Identity)
{
    /// <summary>Gets the folder for the write-ahead log; null for one in the data directory.</summary>
    public string? LogDirectory { get; init; }

    /// <summary>Gets a value that indicates whether a missing or wrong digest is accepted.</summary>
    public bool SkipsDigest { get; init; }

    /// <summary>Gets the number of revisions to skip after those of the snapshot.</summary>
    public long RevisionsAdded { get; init; }

    /// <summary>Gets a value that indicates whether the history is compacted up to the new revision.</summary>
    public bool MarksCompacted { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the new cluster raises its revision to the clock at its first start, and compacts the history.
    /// The members decide that together, so they can be restored at different times.
    /// </summary>
    public bool RaisesRevisions { get; init; }

    /// <summary>Gets the step that adds files to the directory, whose temporary path it receives.</summary>
    public Action<string>? AddFiles { get; init; }

    /// <summary>Gets the receiver of the number of restored changes.</summary>
    public IProgress<long>? Progress { get; init; }

    /// <summary>Gets the receiver of each change in the history: the key, and whether it exists without a lease afterwards.</summary>
    public Action<ReadOnlyMemory<byte>, bool>? OnChange { get; init; }
}
