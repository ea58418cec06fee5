using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Options;
using Coordination.Benchmarks.Load.Servers;

namespace Coordination.Benchmarks.Load.Workloads;

/// <summary>Measures closed-loop clients that send a mix of requests.</summary>
internal sealed class UnaryWorkload(string name, string description, Func<LoadOptions, IReadOnlyList<RequestTemplate>> createMix)
    : IWorkload
{
    public string Name => name;

    public string Description => description;

    public bool NeedsLaunch => false;

    public bool IsLong => false;

    /// <summary>Gets the upper limit for the number of clients and connections. It overrides the options.</summary>
    public int ClientsMax { get; init; } = int.MaxValue;

    /// <summary>Gets the number of keys that the store must contain before the workload, or 0 if it needs none.</summary>
    public Func<LoadOptions, int> KeysBefore { get; init; } = static _ => 0;

    public Dictionary<Measure, double> Run(IServerTarget target, LoadOptions options, CancellationToken cancellation)
    {
        using var session = target.Open(cancellation);
        if (KeysBefore(options) is > 0 and var keys && !session.IsFilled)
        {
            using (var fill = new LoadRun(session, options.Connections, cancellation))
            {
                StoreFill.FillFast(fill, options, keys);
            }

            session.Settle(cancellation);
        }

        var clients = Math.Min(options.Clients, ClientsMax);
        using var run = new LoadRun(session, Math.Min(options.Connections, clients), cancellation);
        var mix = createMix(options);
        for (var i = 0; i < clients; i++)
        {
            new UnaryClient(run.Connections[i % run.Connections.Count], run.Recorder, mix, i).Start();
        }

        return run.Measure(options);
    }
}
