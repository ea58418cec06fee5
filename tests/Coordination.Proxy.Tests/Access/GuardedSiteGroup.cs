namespace Coordination.Proxy.Tests.Access;

/// <summary>The test classes that share one <see cref="GuardedSite"/>.</summary>
[CollectionDefinition(nameof(GuardedSite))]
public sealed class GuardedSiteGroup : ICollectionFixture<GuardedSite>;
