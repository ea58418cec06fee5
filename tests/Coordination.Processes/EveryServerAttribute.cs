using System.Reflection;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Coordination.Processes;

/// <summary>Runs a theory with the product, and in the system tier with etcd.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryServerAttribute : DataAttribute
{
    /// <summary>Gets or sets a value that indicates whether the theory also runs with a client whose calls are calls of grains.</summary>
    public bool AndGrains { get; set; }

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(MethodInfo testMethod, DisposalTracker disposalTracker) => new(
    [
        .. Enum.GetValues<ServerKind>().Where(kind => AndGrains || kind != ServerKind.Grains)
            .Select(static kind => Row(kind)),
    ]);

    public override bool SupportsDiscoveryEnumeration() => true;

    private static TheoryDataRow<ServerKind> Row(ServerKind kind)
    {
        var row = new TheoryDataRow<ServerKind>(kind);
        if (kind == ServerKind.Etcd)
        {
            row.WithTrait("Tier", "System");
        }

        return row;
    }
}
