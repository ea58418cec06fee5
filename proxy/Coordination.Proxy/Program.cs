namespace Coordination.Proxy;

internal static class Program
{
    internal static async Task<int> Main(string[] arguments)
    {
        IgnoredSignals.Restore();
        return await EtcdProxyCommand.RunAsync(arguments) ?? await ProxyProcess.RunAsync(arguments);
    }
}
