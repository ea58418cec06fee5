using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Coordination.Orleans.Tests;

/// <summary>Runs a theory with a coordinator, and in the system tier with every other <see cref="StoreKind"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryStoreAttribute : DataAttribute
{
    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(MethodInfo testMethod, DisposalTracker disposalTracker) =>
        new([.. Enum.GetValues<StoreKind>().Select(Row)]);

    public override bool SupportsDiscoveryEnumeration() => true;

    private static ITheoryDataRow Row(StoreKind kind) =>
        kind == StoreKind.Coordinator ? new TheoryDataRow<StoreKind>(kind) : new TheoryDataRow<StoreKind>(kind).WithTrait("Tier", "System");
}
