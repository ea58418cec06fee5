using System.Net;

namespace Coordination.Proxy;

/// <summary>Runs the proxies of etcd: <c>gateway start</c>, <c>grpc-proxy start</c> and <c>--proxy on</c>.</summary>
internal static class EtcdProxyCommand
{
    private const int Failed = 1;

    /// <summary>The time for pending requests when the process stops. Then their connections are closed.</summary>
    public static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    /// <summary>The time to stop, after which the process is ended.</summary>
    public static readonly TimeSpan StopMax = DrainTime + TimeSpan.FromSeconds(10);

    /// <summary>Runs a command until the process is stopped. Returns its exit code, or null if the arguments are no such command.</summary>
    public static async Task<int?> RunAsync(IReadOnlyList<string> arguments)
    {
        try
        {
            switch (arguments)
            {
                case ["gateway", ..]:
                    await GatewayProcess.RunAsync(EtcdProxyFlags.ReadStart(arguments, EtcdProxyFlags.Shared));
                    return 0;
                case ["grpc-proxy", ..]:
                    await GrpcProxyProcess.RunAsync(EtcdProxyFlags.ReadStart(arguments, GrpcProxyProcess.Flags));
                    return 0;
                case [['-', ..], ..] when HttpProxyProcess.IsAskedFor(arguments):
                    await HttpProxyProcess.RunAsync(arguments);
                    return 0;
                default:
                    return null;
            }
        }
        catch (Exception refused) when (refused is FormatException or IOException)
        {
            await Console.Error.WriteLineAsync($"Error: {refused.Message.TrimEnd('.')}.");
            return Failed;
        }
    }

    /// <summary>Reads the address to listen on.</summary>
    /// <exception cref="FormatException">It is invalid.</exception>
    public static IPEndPoint ReadListenAddress(EtcdProxyFlags flags)
    {
        var text = flags["listen-addr"].Replace("localhost:", "127.0.0.1:", StringComparison.Ordinal);
        return IPEndPoint.TryParse(text.StartsWith(':') ? $"0.0.0.0{text}" : text, out var address) && address.Port > 0
            ? address
            : throw new FormatException($"--listen-addr={text} is not of the form 127.0.0.1:23790");
    }

    /// <summary>Reads the TLS settings of the proxy's own port; null if it has no certificate.</summary>
    public static ServerTls? FindTls(EtcdProxyFlags flags) => flags.Find("cert-file") is { } certificate
        ? new ServerTls([(certificate, flags.Find("key-file"))], flags.Find("trusted-ca-file"))
        : null;

    /// <summary>Refuses endpoints that lead back to the proxy.</summary>
    /// <exception cref="FormatException">One of them does.</exception>
    public static void CheckLoop(IPEndPoint listened, IEnumerable<EtcdEndpoint> endpoints)
    {
        if (endpoints.FirstOrDefault(endpoint => listened.Equals(endpoint.Address)) is { } own)
        {
            throw new FormatException($"endpoint \"{own.Name}\" is the same as --listen-addr");
        }
    }
}
