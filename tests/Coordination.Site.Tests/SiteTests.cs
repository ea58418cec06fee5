using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests;

/// <summary>A minute in the life of one site. It begins with the JIT build, and the upgrade installs the named one.</summary>
[Collection(nameof(TestSite))]
public sealed class SiteTests(SiteTests.SharedSite shared) : IClassFixture<SiteTests.SharedSite>
{
    [Theory]
    [InlineData("kill-leader")]
    [InlineData("failing-application", Traits = ["Tier", "Long"])]
    [InlineData("upgrade")]
    [InlineData("restore", Traits = ["Tier", "Long"])]
    public Task The_site_keeps_its_promises_through(string step) => shared.Site.Run(step);

    public sealed class SharedSite : IAsyncDisposable
    {
        internal TestSite Site { get; } = new(seed: 1, Build.Ordinary.Server);

        public ValueTask DisposeAsync() => Site.DisposeAsync();
    }
}
