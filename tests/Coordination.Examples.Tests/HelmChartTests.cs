namespace Coordination.Examples.Tests;

/// <summary>Renders the chart. <c>tests/deployments/helm.sh</c> installs it.</summary>
public sealed class HelmChartTests
{
    private const string Render = "helm template a deploy/packaging/helm --kube-version=1.30.0 "
        + "--set images.registry=r,agent.enabled=true,backups.place=s3://b,backups.key=k";

    [Fact]
    public async Task The_plain_manifests_are_those_of_the_chart() =>
        Assert.Empty(await RunAsync("deploy/packaging/manifests.sh --check"));

    [Fact]
    public async Task The_chart_has_this_version_and_renders_the_same_text_each_time()
    {
        var text = await RunAsync(Render);

        Assert.Equal(text, await RunAsync(Render));
        var version = typeof(HelmChartTests).Assembly.GetName().Version!.ToString(3);
        Assert.Contains($"\"r/coordinator:{version}\"", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("members", "members")]
    [InlineData("proxy", "proxies")]
    [InlineData("agent", "agents")]
    [InlineData("backups", "workers")]
    public async Task Each_pod_takes_the_settings_that_platforms_require(string section, string template)
    {
        var text = await RunAsync(
            $"{Render} --show-only templates/{template}.yaml --set-json userId=1000680000 --set {section}.priorityClassName=high,"
            + $"{section}.podAnnotations.team=a,{section}.extraVolumes[0].name=extra,{section}.extraVolumeMounts[0].mountPath=/extra");

        Assert.Contains("runAsUser: 1000680000\n", text, StringComparison.Ordinal);
        Assert.Contains("priorityClassName: \"high\"", text, StringComparison.Ordinal);
        Assert.Contains("""annotations: {"team":"a"}""", text, StringComparison.Ordinal);
        Assert.Matches("""volumes:\s+- {"name":"extra"}""", text);
        Assert.Matches("""volumeMounts:\s+- {"mountPath":"/extra"}""", text);
    }

    [Fact]
    public async Task The_platform_can_assign_the_user() =>
        Assert.DoesNotContain("runAsUser", await RunAsync($"{Render} --set userId=assigned"), StringComparison.Ordinal);

    [Fact]
    public async Task Certificates_have_the_names_of_the_cluster_and_those_of_the_operator()
    {
        var text = await RunAsync($"{Render} --set members.settings.ETCD_CERTIFICATE_HOSTS=store.example.com");

        var hosts = Assert.Single(text.Split('\n'), static line => line.Contains("ETCD_CERTIFICATE_HOSTS", StringComparison.Ordinal));
        Assert.Matches(@"\.svc\.cluster\.local,.*,store\.example\.com", hosts);
    }

    private static async Task<string> RunAsync(string command)
    {
        var token = TestContext.Current.CancellationToken;
        var helm = await CondaPackage.RequireAsync("kubernetes-helm=4.2.0", "helm", token);
        string[] arguments = ["-c", $"PATH=$0:$PATH; {command}", Path.GetDirectoryName(helm)!];
        return (await ProgramRun.Expect("bash", arguments, TimeSpan.FromMinutes(2), token, RepositoryFile.Find("."))).Output;
    }
}
