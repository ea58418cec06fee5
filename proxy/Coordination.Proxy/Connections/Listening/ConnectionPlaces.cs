namespace Coordination.Proxy;

/// <summary>
/// Limits the open connections of this process. Without a limit, clients could take all files that the process may open, and it would end
/// when it needs one. Thread-safe.
/// </summary>
internal sealed class ConnectionPlaces(int count)
{
    /// <summary>The minimum number of files that are reserved for the store, health checks and logs.</summary>
    private const int ReservedFilesMin = 100;

    /// <summary>The part of all files that is reserved.</summary>
    private const int ReservedPart = 10;

    private int _free = count;

    /// <summary>Gets the number of places.</summary>
    public int Count { get; } = count;

    /// <summary>Gets the limit for clients. Each needs another connection to an instance, so they get half of the files.</summary>
    public static ConnectionPlaces Clients { get; } = new(FindCount());

    /// <summary>Gets the limit for connections to instances.</summary>
    public static ConnectionPlaces Instances { get; } = new(FindCount());

    /// <summary>Takes the places of a client and of its own connection to an instance. Returns false if there are none.</summary>
    public static bool TryEnterPair()
    {
        if (!Clients.TryEnter())
        {
            return false;
        }

        if (Instances.TryEnter())
        {
            return true;
        }

        Clients.Leave();
        return false;
    }

    /// <summary>Returns the places of <see cref="TryEnterPair"/>.</summary>
    public static void LeavePair()
    {
        Instances.Leave();
        Clients.Leave();
    }

    /// <summary>Takes a place. Returns false if there is none.</summary>
    public bool TryEnter()
    {
        if (Interlocked.Decrement(ref _free) >= 0)
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Returns a place.</summary>
    public void Leave() => Interlocked.Increment(ref _free);

    private static int FindCount()
    {
        var filesMax = ProcessFiles.FindMax();
        return Math.Max(1, (filesMax - ProcessFiles.CountOpen() - Math.Max(ReservedFilesMin, filesMax / ReservedPart)) / 2);
    }
}
