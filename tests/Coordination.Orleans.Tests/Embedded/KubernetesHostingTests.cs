using k8s;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Microsoft's hosting names each silo after its pod, and kills silos without a pod. The API server is a fake.</summary>
[Trait("Tier", "System")]
public sealed class KubernetesHostingTests
{
    private static readonly string[] Pods = ["shop-0", "shop-1"];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Silos_keep_the_names_of_their_pods_and_find_the_grains_of_members(bool isAddedFirst)
    {
        await using var api = await StartApiServerAsync();
        await using var silos = new LocalSilos();
        var member = await StartInPodAsync(Pods[0], () => isAddedFirst
            ? silos.BuildMember(0, silos.AddSeed(), before: UseKubernetes)
            : silos.BuildMember(0, silos.AddSeed(), after: UseKubernetes));
        var other = await StartInPodAsync(Pods[1], () => silos.BuildWithoutData(silo => UseKubernetes(silo.AddCoordinationClient())));

        var written = await other.Get<CoordinationClient>().KeyValues.PutAsync("key", "value", cancellationToken: Stores.Token);

        var read = await member.Get<CoordinationClient>().KeyValues.GetAsync("key", cancellationToken: Stores.Token);
        Assert.Equal(written.Revision, read.KeyValue?.ModRevision);
        var active = other.Get<IClusterMembershipService>().CurrentSnapshot.Members.Values
            .Where(static silo => silo.Status == SiloStatus.Active);
        Assert.Equal(Pods, active.Select(static silo => silo.Name).Order());

        void UseKubernetes(ISiloBuilder silo) => silo.UseKubernetesHosting(options => options.Configure(hosting =>
            hosting.GetClientConfiguration = () => new KubernetesClientConfiguration { Host = api.Urls.Single() }));
    }

    /// <summary>The hosting reads its pod only from the environment, which no other test does.</summary>
    private static async Task<IHost> StartInPodAsync(string pod, Func<IHost> build)
    {
        (string Name, string Value)[] variables = [("POD_NAME", pod), ("POD_NAMESPACE", "shop"), ("POD_IP", "127.0.0.1")];
        Array.ForEach(variables, static variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value));
        try
        {
            return await LocalSilos.StartAsync(build());
        }
        finally
        {
            Array.ForEach(variables, static variable => Environment.SetEnvironmentVariable(variable.Name, null));
        }
    }

    private static async Task<WebApplication> StartApiServerAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting();
        var api = builder.Build();
        api.Map("/api/v1/namespaces/shop/pods/{name}", static (string name) => Describe(name));
        api.MapGet("/api/v1/namespaces/shop/pods", static context => context.Request.Query["watch"] == "true"
            ? new TaskCompletionSource().Task.WaitAsync(context.RequestAborted)
            : context.Response.WriteAsJsonAsync(new { items = Pods.Select(Describe) }));
        await api.StartAsync(Stores.Token);
        return api;

        static object Describe(string name) => new { metadata = new { name } };
    }
}
