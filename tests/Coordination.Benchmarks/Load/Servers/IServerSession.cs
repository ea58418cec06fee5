using System.Net;

namespace Coordination.Benchmarks.Load.Servers;

/// <summary>A server during one measurement. Disposal ends the processes that were started for it and removes their data.</summary>
internal interface IServerSession : IDisposable
{
    /// <summary>Gets the client endpoints of all nodes.</summary>
    IReadOnlyList<IPEndPoint> Endpoints { get; }

    /// <summary>Gets the object that connects clients.</summary>
    ClientAccess Access { get; }

    /// <summary>Gets the process ids of all nodes. Empty if they are unknown.</summary>
    IReadOnlyList<int> Pids { get; }

    /// <summary>Gets a value that indicates whether an earlier repetition has filled the store.</summary>
    bool IsFilled => false;

    /// <summary>
    /// Prepares a filled store for a measurement. Servers that this session started are restarted with their data. Otherwise, many previous
    /// writes would influence the reads: in etcd 3.4, every read copies a buffer that grew during the writes, and takes three to six times
    /// as long.
    /// </summary>
    void Settle(CancellationToken cancellation);

    /// <summary>Returns a description of the servers' failure with their last output, or null if all of them are healthy.</summary>
    string? FindFailure();
}
