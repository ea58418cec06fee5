using Coordination.Discovery;
using Coordination.Server.Configuration;

namespace Coordination.Server.Tests.Configuration;

public sealed class SettingsTests
{
    private static readonly DiscoveryFlags Shared = new("", joinsLists: false);

    /// <summary>All other settings have the default of the option that they fill, so that no default stands twice.</summary>
    [Fact]
    public void Only_settings_that_make_an_option_together_have_a_default_of_their_own() => Assert.Equal(
        [
            "data-dir", "listen-client-http-urls", "initial-cluster", "init", "join", "address", "cluster-address", "certificate-lifetime",
            "certificate-hosts", "kubernetes-secret", "kubernetes-service", "peer-seeds", "feature-gates", "auto-compaction-mode",
            "auto-compaction-retention", "enable-log-rotation", "log-rotation-config-json", "enable-distributed-tracing",
        ],
        Settings.All.Where(static setting => setting is not IOptionSetting).Select(static setting => setting.Name)
            .Except(Shared.All.Select(static flag => flag.Name)));

    [Fact]
    public void The_flags_that_the_proxy_shares_have_the_defaults_of_the_options()
    {
        var node = NodeOptions.Default;

        Assert.Equal(
            new(node.Dns, node.ListsListen, node.ConsulListen, node.ConsulDatacenter, node.ConsulNode, node.ConsulNodeMeta),
            Shared.Read(new SettingValues()));
    }
}
