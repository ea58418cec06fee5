using System.Net;

namespace Coordination.Benchmarks.Load.Servers;

/// <summary>Keeps one session of a server for all repetitions of a workload, so that .NET compiles its code only once.</summary>
internal sealed class KeptTarget(IServerTarget target) : IServerTarget, IDisposable
{
    private Borrowed? _session;

    public string Name => target.Name;

    public string Version => target.Version;

    /// <summary>Gets the process ids. It is empty before the first use.</summary>
    public IReadOnlyList<int> Pids => _session?.Pids ?? [];

    public IServerSession Open(CancellationToken cancellation) => _session ??= new Borrowed(target.Open(cancellation));

    public void Dispose() => _session?.Inner.Dispose();

    private sealed class Borrowed(IServerSession inner) : IServerSession
    {
        public IServerSession Inner => inner;

        public IReadOnlyList<IPEndPoint> Endpoints => inner.Endpoints;

        public ClientAccess Access => inner.Access;

        public IReadOnlyList<int> Pids => inner.Pids;

        public bool IsFilled { get; private set; }

        public void Settle(CancellationToken cancellation)
        {
            inner.Settle(cancellation);
            IsFilled = true;
        }

        public string? FindFailure() => inner.FindFailure();

        public void Dispose()
        {
            // The next repetition uses the same processes.
        }
    }
}
