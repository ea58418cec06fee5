namespace Coordination.Conformance.Tests.Targets;

/// <summary>The coordinator of this repository. See <see cref="CoordinatorExecutable"/>.</summary>
public sealed class CoordinatorTarget : IConformanceTarget
{
    public string Name => "coordinator";

    public Capabilities Capabilities { get; } = new(new Version(3, 6))
    {
        GuardsItsFiles = true,
        ChecksAllOfPutsInTransactions = true,
        EndsWatchesWithPermissions = true,
    };

    public Task<ServerCommand> Prepare(CancellationToken cancellationToken) =>
        Task.FromResult(ServerCommand.Coordinator);

    public override string ToString() => Name;
}
