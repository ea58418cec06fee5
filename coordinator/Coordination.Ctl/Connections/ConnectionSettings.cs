using System.Net.Security;
using System.Security.Cryptography;
using Coordination.Certificates;
using Coordination.Client;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Connections;

/// <summary>Reads the flags for addresses, TLS and the user.</summary>
internal static class ConnectionSettings
{
    /// <summary>Returns the client's options without endpoints.</summary>
    /// <exception cref="CommandException">A setting is invalid, or a file cannot be read.</exception>
    public static CoordinationClientOptions Read(ParsedArguments parsed)
    {
        (var user, var password) = ReadUser(parsed.Text("user"), parsed.Text("password"), "Password: ");
        var inUrl = EndpointAddress.FindUser(parsed.Text("endpoints"));
        return new CoordinationClientOptions
        {
            Tls = ReadTls(parsed, parsed.Is("insecure-skip-tls-verify")),
            UserName = user ?? inUrl?.Name,
            Password = password ?? inUrl?.Password,
            ConnectTimeout = parsed.Duration("dial-timeout"),
            KeepAlivePingDelay = Max(parsed.Duration("keepalive-time"), CoordinationClientOptions.KeepAlivePingDelayMin),
            KeepAlivePingTimeout = Max(parsed.Duration("keepalive-timeout"), TimeSpan.FromSeconds(1)),
        };
    }

    /// <summary>Returns the addresses in a text with commas.</summary>
    /// <exception cref="CommandException">An address is invalid.</exception>
    public static IReadOnlyList<(string Name, Uri Address)> ReadAddresses(string text, bool hasTls)
    {
        List<string> errors = [];
        (string Name, Uri Address)[] all =
        [
            .. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(name => EndpointAddress.Read(name, hasTls, errors), (name, url) => (EndpointAddress.WithoutUser(name), url)),
        ];
        return errors.Count > 0 ? throw CommandException.BadArguments(errors[0])
            : all.Length == 0 ? throw CommandException.BadArguments("no endpoint; use --endpoints=HOST:PORT")
            : all;
    }

    /// <summary>Returns the addresses in a text with commas, for calls with the given options.</summary>
    /// <exception cref="CommandException">An address is invalid, or the TLS options forbid it.</exception>
    public static IReadOnlyList<(string Name, Uri Address)> ReadAddresses(
        string text, CoordinationClientOptions options, bool prefersTls = false)
    {
        var all = ReadAddresses(text, hasTls: options.Tls is not null || prefersTls);
        return all.Select(server => options.FindTlsError(server.Address)).OfType<string>().FirstOrDefault() is { } error
            ? throw CommandException.BadArguments(error)
            : all;
    }

    /// <summary>Returns the TLS options of the global flags. Without <c>--cacert</c>, the CA in the endpoints or context applies.</summary>
    public static SslClientAuthenticationOptions? ReadTls(ParsedArguments parsed, bool skipsVerification) => ReadTls(
        parsed.Text("cacert"), parsed.Text("cert"), parsed.Text("key"), skipsVerification,
        EndpointAuthority.FindText(parsed.Text("endpoints")) ?? parsed.Values.GetValueOrDefault(ContextFile.Authority));

    /// <summary>Returns the TLS options; null if no setting needs them.</summary>
    public static SslClientAuthenticationOptions? ReadTls(
        string authorities, string certificate, string key, bool skipsVerification, string? embeddedAuthority = null)
    {
        if (certificate.Length > 0 != key.Length > 0)
        {
            throw CommandException.BadArguments($"KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]");
        }

        if (authorities.Length == 0 && certificate.Length == 0 && !skipsVerification && embeddedAuthority is null)
        {
            return null;
        }

        var tls = ClientHandshake.CreateOptions(
            authorities.Length > 0 ? ReadFile(authorities, () => PemFiles.ReadAuthorities(authorities))
            : embeddedAuthority is null ? null
            : [EndpointAuthority.Decode(embeddedAuthority) ?? throw CommandException.BadArguments(EndpointAuthority.Damaged)],
            certificate.Length > 0 ? ReadFile(certificate, () => PemFiles.ReadCertificate(certificate, key)) : null);
        if (skipsVerification)
        {
            tls.RemoteCertificateValidationCallback = (_, _, _, _) => skipsVerification;
        }

        return tls;
    }

    /// <summary>Returns the name and password of a user, and asks for a missing password; nulls without a user.</summary>
    public static (string? User, string? Password) ReadUser(string user, string password, string prompt)
    {
        if (user.Length == 0)
        {
            return default;
        }

        if (password.Length > 0)
        {
            return (user, password);
        }

        var parts = user.Split(':', 2);
        return (parts[0], parts.Length == 2 ? parts[1] : PasswordPrompt.Prompt(prompt));
    }

    private static T ReadFile<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            throw CommandException.BadArguments($"open {file}: no such file or directory");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw CommandException.BadArguments($"open {file}: {failure.Message}");
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
