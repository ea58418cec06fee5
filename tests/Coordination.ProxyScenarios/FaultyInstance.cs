using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Coordination.ProxyScenarios;

/// <summary>An HTTP server on loopback that responds with its name after 10 ms, until it gets a fault.</summary>
internal sealed class FaultyInstance : IAsyncDisposable
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<Socket> _sockets = new();
    private readonly WebApplication _application;
    private volatile InstanceFault _fault;

    private FaultyInstance(string name, int port)
    {
        Name = name;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore()
            .UseSockets(sockets => sockets.CreateBoundListenSocket = at => Keep(SocketTransportOptions.CreateDefaultBoundListenSocket(at)))
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.Use(next => connection =>
            {
                Keep(connection.Features.Get<IConnectionSocketFeature>()!.Socket);
                return next(connection);
            })));
        _application = builder.Build();
        _application.Run(RespondAsync);
        EndPoint = new IPEndPoint(IPAddress.Loopback, port);
    }

    public string Name { get; }

    public IPEndPoint EndPoint { get; }

    public static async Task<FaultyInstance> StartAsync(string name, int? port = null)
    {
        var instance = new FaultyInstance(name, port ?? Processes.ReservedPorts.Next());
        await instance._application.StartAsync();
        return instance;
    }

    /// <summary>Returns its registration.</summary>
    public ServiceInstance Of(string service) => new() { Service = service, Id = Name, Address = "127.0.0.1", Port = EndPoint.Port };

    /// <summary>Sets the fault. <see cref="InstanceFault.Silence"/> needs Linux, and is permanent.</summary>
    public void Fail(InstanceFault fault)
    {
        _fault = fault;
        while (fault == InstanceFault.Silence && _sockets.TryDequeue(out var socket))
        {
            DropPackets(socket);
        }
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    /// <summary>Attaches a socket filter that accepts nothing, so that the kernel sends neither acknowledgements nor resets.</summary>
    private static void DropPackets(Socket socket)
    {
        const int SocketLevel = 1, AttachFilter = 26, ReturnZero = 6;
        var program = GC.AllocateArray<long>(1, pinned: true);
        program[0] = ReturnZero;
        try
        {
            nint[] lengthAndAddress = [program.Length, Marshal.UnsafeAddrOfPinnedArrayElement(program, 0)];
            socket.SetRawSocketOption(SocketLevel, AttachFilter, MemoryMarshal.AsBytes(lengthAndAddress.AsSpan()));
            GC.KeepAlive(program);
        }
        catch (ObjectDisposedException)
        {
            // The connection has ended.
        }
    }

    private Socket Keep(Socket socket)
    {
        _sockets.Enqueue(socket);
        return socket;
    }

    private async Task RespondAsync(HttpContext context)
    {
        if (_fault == InstanceFault.Errors)
        {
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            return;
        }

        await Task.Delay(_fault == InstanceFault.Slow ? 20 * Latency : Latency);
        context.Response.ContentLength = Name.Length;
        await (_fault is InstanceFault.Hang or InstanceFault.Silence ? Backend.NeverRespond(context) : context.Response.WriteAsync(Name));
    }
}
