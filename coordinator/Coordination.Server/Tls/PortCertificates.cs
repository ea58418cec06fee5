using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Server.Tls;

/// <summary>The files of a port's TLS settings, which are read again when they change. Thread-safe.</summary>
internal sealed class PortCertificates
{
    private readonly TlsOptions _options;
    private readonly ReloadedFiles<OwnCertificate>? _own;
    private readonly ReloadedFiles<OwnCertificate>? _second;
    private readonly ReloadedFiles<OwnCertificate>? _outgoing;
    private readonly ReloadedFiles<X509Certificate2Collection>? _authorities;
    private readonly ReloadedFiles<RevocationList>? _revoked;

    /// <summary>Reads the files.</summary>
    /// <param name="options">The settings. A certificate that is to be generated has its files already.</param>
    /// <param name="flags">The names of the settings, for messages.</param>
    /// <exception cref="NodeStartException">A file cannot be used; the message names it and its setting.</exception>
    public PortCertificates(TlsOptions options, TlsFlags flags)
    {
        _options = options;
        _own = ReadPair(options.CertificateFile, options.KeyFile, flags.Certificate, flags.Key);
        _second = ReadPair(options.SecondCertificateFile, options.SecondKeyFile, flags.Certificate, flags.Key);
        _outgoing = _own;
        if (options.OutgoingCertificateFile is { } outgoing)
        {
            _outgoing = ReadPair(outgoing, options.OutgoingKeyFile, flags.OutgoingCertificate, flags.OutgoingKey);
        }

        _authorities = Read(options.AuthorityFile, flags.Authorities, PemFiles.ReadAuthorities);
        _revoked = Read(options.RevocationListFile, flags.RevocationList, RevocationList.Read);
    }

    /// <summary>Gets everything that comes from files.</summary>
    public IEnumerable<IReloadable> Files =>
        new IReloadable?[] { _own, _second, _outgoing, _authorities, _revoked }.OfType<IReloadable>().Distinct();

    /// <summary>Gets the certificate files of this node with the certificates in use.</summary>
    public IEnumerable<(string File, X509Certificate2 Certificate)> Own
    {
        get
        {
            if (_own is not null)
            {
                yield return (_options.CertificateFile!, _own.Current.Leaf);
            }

            if (_outgoing is not null && _outgoing != _own)
            {
                yield return (_options.OutgoingCertificateFile!, _outgoing.Current.Leaf);
            }
        }
    }

    /// <summary>Gets the trusted authorities with their file. Of an authority that was renewed, only the last certificate counts.</summary>
    public IEnumerable<(string File, X509Certificate2 Certificate)> Authorities =>
        (_authorities?.Current ?? []).OrderByDescending(static authority => authority.NotAfter)
        .DistinctBy(static authority => authority.Subject).Select(authority => (_options.AuthorityFile!, authority));

    /// <summary>Returns the certificate for a client of the port.</summary>
    /// <param name="input">The first bytes of the client, which are not consumed.</param>
    /// <param name="cancellationToken">Cancels waiting for them.</param>
    /// <exception cref="InvalidOperationException">The port has none.</exception>
    public async ValueTask<OwnCertificate> ChooseOwnAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var files =
            _second is null || await ClientHello.AcceptsP521Async(input, cancellationToken) ? _own : _second;
        return Refresh(files) ?? throw new InvalidOperationException("The port has no certificate; the settings are checked before.");
    }

    /// <summary>Returns the certificate for connections to others; null for none.</summary>
    public OwnCertificate? FindOutgoing() => Refresh(_outgoing);

    /// <summary>Returns the trusted authorities; null for those of the system.</summary>
    public X509Certificate2Collection? FindAuthorities() => Refresh(_authorities);

    /// <summary>Returns which certificate is revoked, in etcd's words; null if none is.</summary>
    /// <param name="shown">All certificates that the client sent: its own, and those of intermediate authorities.</param>
    public string? FindRevocation(IEnumerable<X509Certificate2> shown)
    {
        if (_revoked is not { } files)
        {
            return null;
        }

        // While the file is being written, its content can be invalid, and the previous list applies. If the file is missing, fail closed.
        var list = Refresh(files)!;
        if (files.Problem is { } problem && !File.Exists(_options.RevocationListFile))
        {
            return problem;
        }

        return shown.FirstOrDefault(list.Contains) is { } revoked
            ? $"transport: certificate serial {revoked.SerialNumber.TrimStart('0').ToLowerInvariant()} revoked"
            : null;
    }

    /// <summary>Reloads changed files. Compared with a handshake, reading a few small files is cheap.</summary>
    private static T? Refresh<T>(ReloadedFiles<T>? files)
        where T : class
    {
        files?.Reload();
        return files?.Current;
    }

    private static ReloadedFiles<OwnCertificate>? ReadPair(string? certificate, string? key, string certificateFlag, string keyFlag) =>
        certificate is null
            ? null
            : Read(
                $"{certificateFlag}={certificate} with {keyFlag}={key}", [certificate, key],
                () => PemFiles.ReadCertificate(certificate, key));

    private static ReloadedFiles<T>? Read<T>(string? file, string flag, Func<string, T> read)
        where T : class =>
        file is null ? null : Read($"{flag}={file}", [file], () => read(file));

    private static ReloadedFiles<T> Read<T>(string subject, IEnumerable<string?> files, Func<T> read)
        where T : class
    {
        try
        {
            return new ReloadedFiles<T>(subject, files, read);
        }
        catch (Exception exception) when (PemFiles.IsUnreadable(exception))
        {
            throw new NodeStartException($"{subject} cannot be used: {exception.Message.TrimEnd('.')}.", exception);
        }
    }
}
