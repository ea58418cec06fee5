namespace Coordination.Server.Tests.Configuration;

public sealed class TrustSettingsTests
{
    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.0.1")]
    [InlineData(" Node-1.Example.org ", "node-1.example.org", "0.0.0.0")]
    [InlineData("fd00::1", "[fd00::1]", "[fd00::1]")]
    [InlineData("[fd00::1]", "[fd00::1]", "[fd00::1]")]
    public void The_name_and_the_URLs_follow_from_the_address(string address, string host, string listened)
    {
        var options = Configurations.Run(new Dictionary<string, string> { ["ETCD_INIT"] = "true", ["ETCD_ADDRESS"] = address });

        Assert.Equal(host, options.Name);
        Assert.Equal(
            [$"https://{host}:2379", $"https://{host}:2380", $"https://{listened}:2379", $"https://{listened}:2380"],
            options.AdvertiseClientUrls.Concat(options.InitialCluster[host]).Concat(options.ListenClientUrls).Concat(options.ListenPeerUrls)
                .Select(static url => url.OriginalString));
        Assert.Equal((true, OrleansGateway.Off), (options.PeerTls.RequireClientCertificate, options.OrleansGateway));
    }

    [Theory]
    [InlineData("needs --address", "--join=hunter2")]
    [InlineData("without a scheme or port", "--init --address=10.0.0.1:2379")]
    [InlineData("without a scheme or port", "--init --address=[fd00::1]:2379")]
    [InlineData("without a scheme or port", "--init --address=https://a")]
    [InlineData("without a scheme or port", "--init --address=0.0.0.0")]
    [InlineData("exclude each other", "--init --join=hunter2 --address=a")]
    [InlineData("--join is empty", "--join= --address=a")]
    [InlineData("must begin with https://", "--init --address=a --listen-peer-urls=http://127.0.0.1:2380")]
    [InlineData("only for loopback", "--init --address=a --listen-client-urls=http://0.0.0.0:2379")]
    [InlineData("uses the built-in CA", "--join=hunter2 --address=a --peer-trusted-ca-file=ca.pem")]
    [InlineData("finds the members itself", "--join=hunter2 --address=a --initial-cluster-state=existing")]
    [InlineData("must be NAMESPACE/NAME", "--kubernetes-secret=store --kubernetes-service=https://a --address=a")]
    [InlineData("must be NAMESPACE/NAME", "--kubernetes-secret=a/b?c --kubernetes-service=https://a --address=a")]
    [InlineData("must be NAMESPACE/NAME", "--kubernetes-secret= --kubernetes-service=https://a --address=a")]
    [InlineData("needs an https URL", "--kubernetes-secret=a/b --kubernetes-service=http://a --address=a")]
    [InlineData("exclude each other", "--kubernetes-secret=a/b --init --address=a")]
    public void Settings_that_would_weaken_or_contradict_the_built_in_CA_are_refused(string reason, string arguments)
    {
        var refusal = Configurations.Refuse(arguments.Split(' '));

        Assert.Contains(reason, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_variable_for_the_token_is_refused_only_beside_an_address()
    {
        Dictionary<string, string> empty = new() { ["ETCD_JOIN"] = "" };

        Assert.Null(Configurations.Run(empty).Trust);
        Assert.Contains("--join is empty", Configurations.Refuse(empty, "--address=a"), StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_alone_changes_nothing() => Assert.Equal(
        Configurations.Text(Configurations.Run()),
        Configurations.Text(Configurations.Run(new Dictionary<string, string> { ["ETCD_ADDRESS"] = "http://elsewhere:2379" })));
}
