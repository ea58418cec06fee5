using Coordination.Processes;

namespace Coordination.OrleansClients;

/// <summary>The shared servers of a test program, including a server with a silo and its Orleans client.</summary>
public abstract class ServersWithGrains : ServersOfEachKind
{
    private OrleansClient? _orleans;

    protected OrleansClient Orleans => _orleans ?? throw new InvalidOperationException("The servers are not started.");

    protected override IEnumerable<ServerKind> Kinds => Enum.GetValues<ServerKind>();

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        _orleans = await OrleansClient.Start([new Uri(this[ServerKind.Grains].Url)]);
    }

    public override async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await (_orleans?.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
    }
}
