namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The instances of one service that a test adds, drains and kills.</summary>
internal sealed class LoadInstances(CoordinationClient client) : IAsyncDisposable
{
    public const string Service = "loaded";

    private readonly Dictionary<string, (Backend Backend, ServiceRegistration Registration)> _instances = [];

    public async Task Add(string name)
    {
        var backend = await Backend.StartAsync(name);
        var registration = await new ServiceRegistry(client.Root).RegisterAsync(
            backend.Of(Service), new RegistrationOptions { TimeToLive = TimeSpan.FromSeconds(60) }, TestContext.Current.CancellationToken);
        _instances.Add(name, (backend, registration));
    }

    public Task Drain(string name) => _instances[name].Registration.UpdateAsync(
        instance => instance with { IsDraining = true }, TestContext.Current.CancellationToken);

    /// <summary>Stops an instance after its pending requests have ended.</summary>
    public ValueTask Stop(string name) => _instances[name].Backend.DisposeAsync();

    public Task Kill(string name) => _instances[name].Backend.KillAsync();

    /// <summary>Ends the registration of an instance, which keeps running.</summary>
    public ValueTask Deregister(string name) => _instances[name].Registration.DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Values.Select(async instance =>
        {
            await instance.Backend.DisposeAsync();
            await instance.Registration.DisposeAsync();
        }));
    }
}
