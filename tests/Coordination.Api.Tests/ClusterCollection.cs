using Coordination.EmbeddedNodes;

namespace Coordination.Api.Tests;

/// <summary>Tests that run clusters with silos: they take more of a machine than others, so one at a time.</summary>
[CollectionDefinition(Name)]
[Trait("Tier", "System")]
public sealed class ClusterCollection : ICollectionFixture<SharedCluster>
{
    public const string Name = "Clusters";
}
