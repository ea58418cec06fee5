using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Coordination.Server.Tls;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings for TLS, most of which exist for clients and for members.</summary>
internal static class TlsSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Security);

    private static readonly SettingForm<IReadOnlyList<TlsCipherSuite>> Suites = new(
        ParseCipherSuites, static suites => string.Join(',', suites));

    private static readonly SettingForm<SslProtocols> Version = new(
        ParseVersion,
        static version => version switch { SslProtocols.Tls12 => "TLS1.2", SslProtocols.Tls13 => "TLS1.3", _ => string.Empty });

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Client(
            "cert-file", SettingForms.OptionalText, static tls => tls.CertificateFile,
            static (tls, value) => tls with { CertificateFile = value },
            "File with the certificate for client URLs with https, followed by its intermediate certificates."),
        Client(
            "key-file", SettingForms.OptionalText, static tls => tls.KeyFile, static (tls, value) => tls with { KeyFile = value },
            "File with the key of --cert-file."),
        Client(
            "client-cert-auth", SettingForms.Boolean, static tls => tls.RequireClientCertificate,
            static (tls, value) => tls with { RequireClientCertificate = value },
            "Whether clients need a certificate. Its common name is also the name of the user."),
        Client(
            "trusted-ca-file", SettingForms.OptionalText, static tls => tls.AuthorityFile,
            static (tls, value) => tls with { AuthorityFile = value },
            "File with the trusted CA certificates for clients. If it is set, clients need a certificate.", ["ca-file"]),
        Client(
            "client-crl-file", SettingForms.OptionalText, static tls => tls.RevocationListFile,
            static (tls, value) => tls with { RevocationListFile = value },
            "File with the list of revoked client certificates."),
        Client(
            "client-cert-allowed-cn", SettingForms.WordsOrNone, static tls => tls.AllowedCommonNames,
            static (tls, value) => tls with { AllowedCommonNames = value },
            "Common names that client certificates can have, separated by commas."),
        Client(
            "client-cert-allowed-hostname", SettingForms.WordsOrNone, static tls => tls.AllowedHostNames,
            static (tls, value) => tls with { AllowedHostNames = value },
            "Host names of which client certificates must contain one, separated by commas."),
        Client(
            "auto-tls", SettingForms.Boolean, static tls => tls.GenerateCertificate,
            static (tls, value) => tls with { GenerateCertificate = value },
            "Whether the node creates a certificate for client URLs with https, unless --cert-file is set."),
        Peer(
            "peer-cert-file", SettingForms.OptionalText, static tls => tls.CertificateFile,
            static (tls, value) => tls with { CertificateFile = value },
            "File with the certificate for peer URLs with https, and for connections to other members."),
        Peer(
            "peer-key-file", SettingForms.OptionalText, static tls => tls.KeyFile, static (tls, value) => tls with { KeyFile = value },
            "File with the key of --peer-cert-file."),
        Peer(
            "peer-client-cert-file", SettingForms.OptionalText, static tls => tls.OutgoingCertificateFile,
            static (tls, value) => tls with { OutgoingCertificateFile = value },
            "File with another certificate for connections to other members."),
        Peer(
            "peer-client-key-file", SettingForms.OptionalText, static tls => tls.OutgoingKeyFile,
            static (tls, value) => tls with { OutgoingKeyFile = value },
            "File with the key of --peer-client-cert-file."),
        Peer(
            "peer-client-cert-auth", SettingForms.Boolean, static tls => tls.RequireClientCertificate,
            static (tls, value) => tls with { RequireClientCertificate = value },
            "Whether other members need a certificate."),
        Peer(
            "peer-trusted-ca-file", SettingForms.OptionalText, static tls => tls.AuthorityFile,
            static (tls, value) => tls with { AuthorityFile = value },
            "File with the trusted CA certificates for members. If it is set, members need a certificate.", ["peer-ca-file"]),
        Peer(
            "peer-crl-file", SettingForms.OptionalText, static tls => tls.RevocationListFile,
            static (tls, value) => tls with { RevocationListFile = value },
            "File with the list of revoked certificates of members."),
        Peer(
            "peer-cert-allowed-cn", SettingForms.WordsOrNone, static tls => tls.AllowedCommonNames,
            static (tls, value) => tls with { AllowedCommonNames = value },
            "Common names that certificates of members can have, separated by commas."),
        Peer(
            "peer-cert-allowed-hostname", SettingForms.WordsOrNone, static tls => tls.AllowedHostNames,
            static (tls, value) => tls with { AllowedHostNames = value },
            "Host names of which certificates of members must contain one, separated by commas."),
        Peer(
            "peer-skip-client-san-verification", SettingForms.Boolean, static tls => tls.SkipAddressCheck,
            static (tls, value) => tls with { SkipAddressCheck = value },
            "Whether members can connect from addresses that are not in their certificate.",
            ["experimental-peer-skip-client-san-verification"]),
        Peer(
            "peer-auto-tls", SettingForms.Boolean, static tls => tls.GenerateCertificate,
            static (tls, value) => tls with { GenerateCertificate = value },
            "Whether the node creates a certificate for peer URLs with https, unless --peer-cert-file is set. Members do not "
                + "check such certificates."),
        Both(
            "self-signed-cert-validity", SettingForms.Int32(1, 1000), static tls => tls.GeneratedCertificateYears,
            static (tls, value) => tls with { GeneratedCertificateYears = value }, "Years for which created certificates are valid."),
        Both(
            "cipher-suites", Suites, static tls => tls.CipherSuites, static (tls, value) => tls with { CipherSuites = value },
            "Cipher suites for TLS 1.2, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, separated by commas."),
        Both(
            "tls-min-version", Version, static tls => tls.Versions & SslProtocols.Tls12,
            static (tls, value) => value == SslProtocols.Tls13 ? tls with { Versions = tls.Versions & SslProtocols.Tls13 } : tls,
            "Lowest version of TLS: TLS1.2 or TLS1.3."),
        Both(
            "tls-max-version", Version, static _ => SslProtocols.None,
            static (tls, value) => value == SslProtocols.Tls12 ? tls with { Versions = tls.Versions & SslProtocols.Tls12 } : tls,
            "Highest version of TLS; empty for the newest."),
    ];

    private static Setting<T> Client<T>(
        string name, SettingForm<T> form, Func<TlsOptions, T> get, Func<TlsOptions, T, TlsOptions> set, string help,
        string[]? aliases = null, [CallerArgumentExpression(nameof(get))] string property = "") =>
        Section.Option(
            name, form, node => get(node.ClientTls), (node, value) => node with { ClientTls = set(node.ClientTls, value) }, help, aliases,
            property: property);

    private static Setting<T> Peer<T>(
        string name, SettingForm<T> form, Func<TlsOptions, T> get, Func<TlsOptions, T, TlsOptions> set, string help,
        string[]? aliases = null, [CallerArgumentExpression(nameof(get))] string property = "") =>
        Section.Option(
            name, form, node => get(node.PeerTls), (node, value) => node with { PeerTls = set(node.PeerTls, value) }, help, aliases,
            property: property);

    private static Setting<T> Both<T>(
        string name, SettingForm<T> form, Func<TlsOptions, T> get, Func<TlsOptions, T, TlsOptions> set, string help,
        [CallerArgumentExpression(nameof(get))] string property = "") =>
        Section.Option(
            name, form, node => get(node.ClientTls),
            (node, value) => node with { ClientTls = set(node.ClientTls, value), PeerTls = set(node.PeerTls, value) }, help,
            property: property);

    private static string? ParseVersion(GivenSetting given, out SslProtocols value)
    {
        value = given.Text switch { "TLS1.2" => SslProtocols.Tls12, "TLS1.3" => SslProtocols.Tls13, _ => SslProtocols.None };
        return value != SslProtocols.None || given.Text.Length == 0
            ? null
            : $"is an unexpected TLS version \"{given.Text}\" (must be one of: TLS1.2, TLS1.3)";
    }

    private static string? ParseCipherSuites(GivenSetting given, out IReadOnlyList<TlsCipherSuite> value)
    {
        List<TlsCipherSuite> suites = [];
        value = suites;
        foreach (var name in given.Text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (!CipherSuiteNames.TryParse(name, out var suite))
            {
                return $"has an unexpected TLS cipher suite \"{name}\"; use names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
            }

            suites.Add(suite);
        }

        return null;
    }
}
