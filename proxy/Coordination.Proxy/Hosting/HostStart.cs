namespace Coordination.Proxy;

/// <summary>Starts the host of a program, which a signal can stop at any time.</summary>
internal static class HostStart
{
    /// <summary>Starts a host. Returns false, with its services stopped, if a signal cancelled the start.</summary>
    public static async Task<bool> TryStartAsync(this IHost host)
    {
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        try
        {
            await host.StartAsync(CancellationToken.None);
            return true;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await host.StopAsync(CancellationToken.None);
            return false;
        }
    }
}
