using System.Net.Security;
using System.Reflection;
using System.Runtime.Loader;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>The .NET SDK of any release. The calls are dynamic, because the types of an earlier release exist only at run time.</summary>
internal sealed class SdkContender : IContender
{
    private readonly AssemblyLoadContext _release;
    private readonly Journal _journal;
    private readonly dynamic _client;

    public SdkContender(AssemblyLoadContext release, IEnumerable<Uri> endpoints, SslClientAuthenticationOptions tls, Journal journal)
    {
        (_release, _journal) = (release, journal);
        var options = Create("Client", "CoordinationClientOptions");
        endpoints.ToList().ForEach(((IList<Uri>)options.Endpoints).Add);
        (options.Tls, options.UserName, options.Password) = (tls, MixedClients.User, Accounts.Password);
        _client = Create("Client", "CoordinationClient", (object)options);
    }

    /// <summary>Returns the assemblies in the folder of a release's server, which include its SDK.</summary>
    public static AssemblyLoadContext Load(string server) => new ReleaseContext(Path.GetDirectoryName(server)!);

    public async Task<Grant?> Acquire(QueueName queue, CancellationToken stop)
    {
        // A dynamic call cannot set an init-only property.
        var options = (object)Create("Recipes", queue.IsElection ? "ElectionOptions" : "LockOptions");
        options.GetType().GetProperty("TimeToLive")!.SetValue(options, Workload.TimeToLive);
        var recipe = Create(
            "Recipes", queue.IsElection ? "Election" : "DistributedMutex", (object)_client.Root, ToKey(queue.FullName), options);
        try
        {
            var held = await (queue.IsElection ? recipe.CampaignAsync("sdk", stop) : recipe.AcquireAsync(stop));
            TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var registration = ((CancellationToken)held.LostToken).Register(lost.SetResult);
            long token = queue.IsElection ? held.Epoch.Value : held.FencingToken.Value;
            return new Grant(token, () => Task.FromResult((bool)held.IsLost), lost.Task, async () =>
            {
                await registration.DisposeAsync();
                await ((IAsyncDisposable)held).DisposeAsync();
            });
        }
        catch (Exception failure) when (Find("Client", "CoordinationException").IsInstanceOfType(failure)
            && Background.IsOutage(Enum.Parse<Client.CoordinationError>($"{((dynamic)failure).Error}"), failure.Message))
        {
            _journal.Note($"{_release.Name} SDK, {queue.FullName}: {failure.Message}");
            return null;
        }
    }

    public ValueTask DisposeAsync() => ((IAsyncDisposable)_client).DisposeAsync();

    private Type Find(string package, string name) => _release.LoadFromAssemblyName(new AssemblyName($"Coordination.{package}"))
        .GetType($"Coordination.{package}.{name}", throwOnError: true)!;

    private dynamic Create(string package, string name, params object[] arguments) =>
        Activator.CreateInstance(Find(package, name), arguments)!;

    private object ToKey(string text) => Find("Client", "Key").GetMethod("op_Implicit", [typeof(string)])!.Invoke(null, [text])!;

    private sealed class ReleaseContext(string folder) : AssemblyLoadContext("Previous")
    {
        /// <summary>Skips the .NET runtime in the folder, because its types would conflict with those of this process.</summary>
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.Split('.')[0] is not ("System" or "Microsoft" or "netstandard" or "mscorlib")
            && Path.Combine(folder, $"{assemblyName.Name}.dll") is var file && File.Exists(file)
                ? LoadFromAssemblyPath(file)
                : null;
    }
}
