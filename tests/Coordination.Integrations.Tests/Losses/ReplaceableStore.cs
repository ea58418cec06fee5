using Coordination.Processes;

namespace Coordination.Integrations.Tests.Losses;

/// <summary>A coordinator that can come back on the same address with other data.</summary>
internal sealed class ReplaceableStore : IAsyncDisposable
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("replaceable-store-");
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private ServerProcess? _server;

    public string Endpoint => _ports.ClientUrl.ToString();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts with the data of this name, which is empty at first.</summary>
    public async Task Start(string data)
    {
        _server = ServerProcess.Start(
            new ServerCommand(CoordinatorExecutable.Find()), _ports, _folder.CreateSubdirectory(data), ["--unsafe-no-fsync"]);
        await using var client = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { _ports.ClientUrl },
            RequestTimeout = StartMax,
        });
        await client.KeyValues.GetAsync("started", cancellationToken: Token);
    }

    public async Task Stop()
    {
        Signal.Send(_server!.FindId()!.Value, Signal.Terminate);
        await _server.Exit(Token);
        await _server.DisposeAsync();
        _server = null;
    }

    /// <summary>Copies the data of a stopped store.</summary>
    public void Copy(string from, string to)
    {
        var source = Path.Combine(_folder.FullName, from);
        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(_folder.FullName, to, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }
}
