namespace Coordination.Server.Hosting;

/// <summary>
/// Divides the heap of .NET, so that a node under the greatest load stays within it, and a start needs no more than the node did before.
/// The rest is for the program, for encoded copies of requests, and for garbage.
/// </summary>
/// <param name="available">The memory of the machine or, if that is less, what its container or a limit leaves to the heap.</param>
internal readonly struct MemoryShares(long available)
{
    private const long LogBytesMax = 64L << 20;

    /// <summary>All other writes wait while one loads its result, so more memory must not allow a larger one.</summary>
    private const long ResultBytesMax = 256L << 20;

    /// <summary>What the program itself takes, which matters only if there is little memory.</summary>
    private const long ProgramBytes = 32L << 20;

    /// <summary>
    /// Gets the memory for keys, versions and leases. Deletions are accepted beyond it, and take up to two thirds as much again until a
    /// compaction.
    /// </summary>
    public long States => available / 100 * 38;

    /// <summary>Gets the memory for states and for the changes of a single command, beside everything else.</summary>
    public long StatesAndChanges => available - ProgramBytes - Values - Log - Requests;

    /// <summary>Gets the largest share for values, which can be read from the stores.</summary>
    public long Values => available / 16;

    /// <summary>Gets the memory for the entries of a log.</summary>
    public long Log => Math.Min(LogBytesMax, Logs);

    /// <summary>Gets the memory for the entries of all logs together.</summary>
    public long Logs => available / 12;

    /// <summary>Gets the memory for the entries of a log that a member needs after it has received a snapshot.</summary>
    public long RetainedLog => Math.Max(Log, (available / 4) - ProgramBytes);

    /// <summary>Gets the memory for the keys and values that one write returns.</summary>
    public long Results => Math.Min(ResultBytesMax, available / 8);

    /// <summary>Gets the memory for the events that wait for watches, and again for the responses with one revision.</summary>
    public long Events => available / 16;

    /// <summary>Gets the memory for the buffers that client connections reuse.</summary>
    public long Buffers => available / 48;

    /// <summary>Gets the largest size of the timelines. Their inbox and the keys that they follow can take as much again.</summary>
    public long Timelines => available / 64;

    /// <summary>Gets the memory for requests that are not finished.</summary>
    public long Requests => available / 16;
}
