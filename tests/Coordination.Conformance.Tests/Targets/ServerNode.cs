using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets.Security;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace Coordination.Conformance.Tests.Targets;

/// <summary>One member of a deployment. Its process can be stopped and restarted, and keeps its ports and its folder.</summary>
public sealed class ServerNode : IAsyncDisposable
{
    private readonly ServerCommand _command;
    private readonly DirectoryInfo _folder;
    private ServerProcess? _process;

    /// <param name="name">The name of the member.</param>
    /// <param name="command">The command that runs the server.</param>
    /// <param name="users">The users of a secure server; null for a server without TLS and users.</param>
    /// <param name="folder">The folder for the data, which is deleted with the member; null for a temporary one.</param>
    public ServerNode(string name, ServerCommand command, SignedInUsers? users = null, DirectoryInfo? folder = null)
    {
        _folder = folder ?? Directory.CreateTempSubdirectory("conformance-");
        Users = users;
        Ports = users is null ? LoopbackPorts.Find() : LoopbackPorts.Find() with { Scheme = "https" };
        Name = name;
        _command = command;
        Channel = Ports.OpenChannel(users is null ? null : TlsFiles.ClientOptions);
        Calls = new Connection(CallsOn(Channel));
    }

    public string Name { get; }

    public LoopbackPorts Ports { get; }

    public SignedInUsers? Users { get; }

    /// <summary>Gets a channel that connects only to this member.</summary>
    public GrpcChannel Channel { get; }

    /// <summary>Gets the calls without credentials. On a secure server they have those of its users.</summary>
    public Connection Calls { get; }

    /// <summary>Gets the client address in the form that etcdctl prints.</summary>
    public string Endpoint => Users is null ? Ports.ClientUrl.Authority : Text(Ports.ClientUrl);

    public string DataDirectory => Path.Combine(_folder.FullName, "data");

    /// <summary>Gets the member's entry for the list of initial members: NAME=PEER-URL.</summary>
    public string InitialMember => $"{Name}={Text(Ports.PeerUrl)}";

    /// <summary>Gets a value that indicates whether the process runs.</summary>
    public bool IsRunning => _process is { Ended.IsCancellationRequested: false };

    /// <summary>Gets a value that indicates whether a test killed the process, or has not started it yet.</summary>
    public bool IsStopped => _process is null;

    /// <summary>Gets the last output lines of the process.</summary>
    public string Output => _process?.Output ?? "";

    /// <summary>Starts the process without waiting until it serves.</summary>
    public void Launch(string initialCluster, IEnumerable<string> flags) => _process = ServerProcess.Start(
        _command, Ports, _folder, [$"--initial-cluster={initialCluster}", .. Users is null ? [] : TlsFiles.ServerFlags, .. flags], Name);

    /// <summary>Returns calls on a channel to this member, with credentials if it needs some.</summary>
    public CallInvoker CallsOn(GrpcChannel channel, Credentials? credentials = null) =>
        credentials is not null ? channel.Intercept(credentials.AddTo)
        : Users is not null ? channel.Intercept(Users)
        : channel.CreateCallInvoker();

    /// <summary>Waits until the process serves. Returns false if it exits or does not respond.</summary>
    public Task<bool> IsReady() => Readiness.Reached(
        Channel, _process ?? throw new InvalidOperationException("The process was not started."));

    /// <summary>Kills the process without warning.</summary>
    public async ValueTask Kill()
    {
        if (_process is { } running)
        {
            _process = null;
            await running.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await Kill();
        _folder.Delete(recursive: true);
    }

    private static string Text(Uri url) => url.GetLeftPart(UriPartial.Authority);
}
