namespace Coordination.Examples.Tests;

/// <summary>Renders the chart. <c>tests/deployments/helm.sh</c> installs it.</summary>
public sealed class HelmChartTests
{
    [Fact]
    public async Task The_plain_manifests_are_those_of_the_chart() =>
        Assert.Empty(await RunAsync("deploy/packaging/manifests.sh --check"));

    [Fact]
    public async Task The_chart_has_this_version_and_renders_the_same_text_each_time()
    {
        const string Render = "helm template a deploy/packaging/helm --kube-version=1.30.0 "
            + "--set images.registry=r,agent.enabled=true,backups.place=s3://b,backups.key=k";

        var text = await RunAsync(Render);

        Assert.Equal(text, await RunAsync(Render));
        var version = typeof(HelmChartTests).Assembly.GetName().Version!.ToString(3);
        Assert.Contains($"\"r/coordinator:{version}\"", text, StringComparison.Ordinal);
    }

    private static async Task<string> RunAsync(string command)
    {
        var token = TestContext.Current.CancellationToken;
        var helm = await CondaPackage.RequireAsync("kubernetes-helm=4.2.0", "helm", token);
        string[] arguments = ["-c", $"PATH=$0:$PATH; {command}", Path.GetDirectoryName(helm)!];
        return (await ProgramRun.Expect("bash", arguments, TimeSpan.FromMinutes(2), token, RepositoryFile.Find("."))).Output;
    }
}
