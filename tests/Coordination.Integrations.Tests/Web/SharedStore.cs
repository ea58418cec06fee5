namespace Coordination.Integrations.Tests.Web;

/// <summary>One store for several classes of tests, each of which uses its own namespace.</summary>
[CollectionDefinition(nameof(SharedStore))]
public sealed class SharedStore : ICollectionFixture<Store>;
