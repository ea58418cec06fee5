using System.Diagnostics.Metrics;
using Coordination.Server.Hosting;
using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.Transport;

namespace Coordination.Server.Cluster;

/// <summary>
/// The ports for other members, which open before the store. Their web application starts with the first HTTP connection, so that a
/// single member starts with less processor time.
/// </summary>
internal sealed class PeerPort : IAsyncDisposable
{
    private readonly OpenPorts _ports;

    private PeerPort(OpenPorts ports, Func<OpenPorts, WebApplication> build)
    {
        _ports = ports;
        Application = StartApplicationAsync(build);
    }

    /// <summary>Gets the web application after its start, or null if the ports were closed before an HTTP connection arrived.</summary>
    public Task<WebApplication?> Application { get; }

    /// <summary>Opens the ports.</summary>
    /// <param name="ports">The ports.</param>
    /// <param name="network">The network, which receives the direct connections.</param>
    /// <param name="build">Builds the web application.</param>
    /// <param name="meters">The factory of meters.</param>
    /// <param name="loggers">The factory of loggers.</param>
    /// <exception cref="NodeStartException">A port cannot be opened.</exception>
    public static async Task<PeerPort> OpenAsync(
        IReadOnlyList<SharedPort> ports, PeerNetwork network, Func<OpenPorts, WebApplication> build, IMeterFactory meters,
        ILoggerFactory loggers)
    {
        try
        {
            return new PeerPort(await PortHosting.OpenPeerPortsAsync(ports, network, meters, loggers), build);
        }
        catch (IOException exception)
        {
            throw new NodeStartException(
                $"The node cannot listen for other members: {exception.Message.TrimEnd('.')}. Stop what uses the port, or give another "
                + "--listen-peer-urls.",
                exception);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await ClosingSteps.RunAsync(() => new(_ports.StopAsync()), CloseApplicationAsync, _ports.DisposeAsync);
    }

    private async ValueTask CloseApplicationAsync()
    {
        if (await Application is { } application)
        {
            // Without a stop first, a request that arrives during the disposal fails with an error in the log.
            await ClosingSteps.RunAsync(() => new(application.StopAsync()), application.DisposeAsync);
        }
    }

    private async Task<WebApplication?> StartApplicationAsync(Func<OpenPorts, WebApplication> build)
    {
        if (!await _ports.WaitForHttpAsync())
        {
            return null;
        }

        var application = build(_ports);
        await application.StartAsync();
        return application;
    }
}
