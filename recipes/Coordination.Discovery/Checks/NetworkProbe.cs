using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Discovery;

/// <summary>
/// Runs the probes of a member. Only the address and port of the target are used: names are resolved first, and of the addresses that were
/// found, only those in the allowed networks are connected. Thread-safe.
/// </summary>
/// <param name="networks">The allowed networks.</param>
/// <param name="resolve">The blocking lookup of a name; null for the system's.</param>
internal sealed class NetworkProbe(CheckNetworks networks, Func<string, IPAddress[]>? resolve = null) : ICheckProbe
{
    private static readonly HttpMessageInvoker Verifying = ProbeConnector.CreateClient(CreateTlsOptions(verifies: true));
    private static readonly HttpMessageInvoker Trusting = ProbeConnector.CreateClient(CreateTlsOptions(verifies: false));

    /// <summary>Checks have their own threads for lookups, so that other parts of the program do not wait behind them.</summary>
    private readonly BlockingLookup<IPAddress[]> _names = new(resolve ?? Dns.GetHostAddresses);

    /// <inheritdoc/>
    public async Task<ProbeResult> RunAsync(CheckTarget target, CancellationToken timeout)
    {
        var (host, port, check) = target;
        if (check.Problem is { } problem)
        {
            return ProbeResult.NotChecked(problem);
        }

        if (port is <= 0 or > ushort.MaxValue)
        {
            return ProbeResult.NotChecked("the instance has no port");
        }

        var literal = AddressNames.FindAddress(host);
        if (literal is null && HostAddress.Find(host) != host)
        {
            return ProbeResult.NotChecked("the address is not a host name or an IP address");
        }

        try
        {
            var found = literal is not null ? [literal] : await _names.FindAsync(host, timeout).ConfigureAwait(false);
            var allowed = Array.FindAll(found, networks.IsAllowed);
            if (allowed.Length == 0)
            {
                return ProbeResult.NotChecked($"{found.FirstOrDefault()?.ToString() ?? host} is not in --check-networks");
            }

            var prober = new Prober(check.VerifiesCertificate ? Verifying : Trusting, (_, _) => Task.FromResult(allowed));
            return await prober.RunAsync(check.Probe, new UriBuilder(check.Scheme, host, port).Uri, timeout).ConfigureAwait(false);
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            // Each kind of probe notices the end in another way.
            return ProbeResult.TimedOut(check.Timeout);
        }
        catch (Exception failure)
        {
            // Any client can register anything. An unexpected value must not end the checks of other instances.
            return Prober.IsFailure(failure) ? ProbeResult.Failed(failure) : ProbeResult.NotChecked(failure.GetType().Name);
        }
    }

    public static SslClientAuthenticationOptions CreateTlsOptions(bool verifies) => new()
    {
        // The URLs in a certificate could be outside of the allowed networks.
        CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
        RemoteCertificateValidationCallback = verifies ? null : static (_, certificate, _, _) => certificate is not null,
    };
}
