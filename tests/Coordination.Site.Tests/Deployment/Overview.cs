using System.Text;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Cluster;
using Coordination.WebConsole.Components;
using Coordination.WebConsole.Proxies;
using Coordination.WebConsole.Sessions;

namespace Coordination.Site.Tests.Deployment;

/// <summary>Runs the code of the console's overview as root, without a browser.</summary>
internal static class Overview
{
    /// <summary>Returns what needs attention, as a member's page shows it.</summary>
    public static async Task<IReadOnlyList<Concern>> Read(Machine machine, Certificates certificates)
    {
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.RootTls, UseProxy = false })
        {
            BaseAddress = new Uri($"{machine.ClientUrl}"),
        };
        client.DefaultRequestHeaders.Authorization = certificates.IsBuiltIn
            ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Accounts.Administrator}:{Accounts.Password}")))
            : null;
        var http = new HttpApi(client);
        var etcd = new EtcdApi(http);

        // Only a sign-in with a password uses the browser.
        var session = new Session(http, etcd, browser: null!);
        try
        {
            var state = await new ClusterReader(http, etcd, new RecipeApi(http), new ProxyApi(http, etcd, session), session)
                .ReadAsync(TestContext.Current.CancellationToken);
            return ClusterConcerns.Of(state, DateTimeOffset.UtcNow);
        }
        catch (ApiException failure)
        {
            return [new Concern("bad", failure.Message)];
        }
    }
}
