using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Hosting;

/// <summary>Creates the options of a client from settings.</summary>
internal static class ClientOptionsFactory
{
    /// <summary>Reads the settings of a client that exists before the host, such as that of .NET's configuration.</summary>
    /// <exception cref="OptionsValidationException">A setting is invalid. The message has every error.</exception>
    public static CoordinationClientOptions Read(IConfiguration configuration)
    {
        var settings = new CoordinationSettings();
        SettingsReader.Read(configuration, settings);
        var result = new CoordinationSettingsValidator().Validate(name: null, settings);
        return result.Failed
            ? throw new OptionsValidationException(Options.DefaultName, typeof(CoordinationSettings), result.Failures)
            : Create(settings);
    }

    /// <exception cref="IOException">A file of the TLS settings cannot be read.</exception>
    /// <exception cref="CryptographicException">A file of the TLS settings has no certificate, or the key does not match.</exception>
    public static CoordinationClientOptions Create(CoordinationSettings settings)
    {
        var options = new CoordinationClientOptions
        {
            UserName = settings.UserName,
            Password = settings.Password,
        };
        foreach (var endpoint in settings.Endpoints)
        {
            options.Endpoints.Add(endpoint);
        }

        options.TextEndpoints.AddRange(settings.TextEndpoints);
        UseTls(options, settings.Tls);
        options.Namespace = settings.Namespace is { } prefix ? prefix : options.Namespace;
        options.EndpointSelection = settings.EndpointSelection ?? options.EndpointSelection;
        options.DiscoverMembers = settings.DiscoverMembers ?? options.DiscoverMembers;
        options.Zone = settings.Zone ?? options.Zone;
        options.PreferLeader = settings.PreferLeader ?? options.PreferLeader;
        options.RequestTimeout = settings.RequestTimeout ?? options.RequestTimeout;
        options.AttemptTimeout = settings.AttemptTimeout ?? options.AttemptTimeout;
        options.ConnectTimeout = settings.ConnectTimeout ?? options.ConnectTimeout;
        options.KeepAlivePingDelay = settings.KeepAlivePingDelay ?? options.KeepAlivePingDelay;
        options.KeepAlivePingTimeout = settings.KeepAlivePingTimeout ?? options.KeepAlivePingTimeout;
        options.SessionDirectory = settings.SessionDirectory ?? options.SessionDirectory;
        settings.ConfigureClient?.Invoke(options);
        return options;
    }

    /// <summary>Sets the TLS options, which follow their files.</summary>
    private static void UseTls(CoordinationClientOptions options, CoordinationTlsSettings settings)
    {
        if (settings is { TrustedAuthorityFile: null, CertificateFile: null })
        {
            return;
        }

        var tls = settings.TrustedAuthorityFile is null
            ? options.TlsInUse ?? new SslClientAuthenticationOptions()
            : ClientHandshake.CreateOptions(authorities: null, own: null);
        List<IReloadable> files = [];
        if (settings.TrustedAuthorityFile is { } authorities)
        {
            files.Add(new ReloadedFiles<X509ChainPolicy>("authorities", [authorities], () => tls.CertificateChainPolicy =
                CertificateTrust.PolicyFor(PemFiles.ReadAuthorities(authorities), CertificateTrust.ServerAuthentication)));
        }

        if (settings.CertificateFile is { } certificate)
        {
            files.Add(new ReloadedFiles<SslStreamCertificateContext>("certificate", [certificate, settings.KeyFile], () =>
                tls.ClientCertificateContext = PemFiles.ReadCertificate(certificate, settings.KeyFile).Context));
        }

        options.Tls = tls;
        options.ReloadTls = () => files.ForEach(static file => file.Reload());
    }
}
