using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// The decrypted certificates for handshakes. A certificate stays in use until a usable one replaces it, even if the store loses it. A file
/// beside the state file has them, encrypted, for a start without the store. One loop updates them; any thread reads.
/// </summary>
internal sealed partial class ServedCertificates(
    CertificateStore store, AllowedHosts allowed, AppliedConfig applied, AcmeFiles files, ProxySettings settings, TimeProvider time,
    ILogger<ServedCertificates> logger)
{
    private readonly string? _path = settings.Proxy.StateFile is { Length: > 0 } state ? $"{state}.certificates" : null;
    private volatile ImmutableDictionary<string, Served> _served =
        ImmutableDictionary.Create<string, Served>(StringComparer.OrdinalIgnoreCase);
    private volatile ImmutableDictionary<string, Unusable> _unusable = [];
    private (object? Served, SecretKeys? Secrets) _saved;
    private string? _fileError;

    /// <summary>Gets a value that indicates whether any certificate in use is still valid.</summary>
    public bool HasValid => _served.Values.Any(served => served.Issued.Expires > time.GetUtcNow());

    /// <summary>Returns the certificate in use for a host; null for none.</summary>
    public Served? Find(string host) => _served.GetValueOrDefault(host);

    /// <summary>Returns why this proxy cannot use the stored certificate of a host; null if it can.</summary>
    public string? FindError(string host) => _unusable.GetValueOrDefault(host)?.Error;

    /// <summary>Loads the file.</summary>
    public void Restore()
    {
        try
        {
            var found = File.Exists(_path)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(_path), CertificateJson.Default.DictionaryStringIssuedCertificate)
                : null;
            foreach (var (host, issued) in (found ?? []).Where(static entry => entry.Value is not null))
            {
                Load(host, issued, files.Secrets);
            }

            _saved = (_served, _served.IsEmpty ? files.Secrets : null);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or JsonException)
        {
            Log.CannotRead(logger, _path!, unreadable.Message);
        }
    }

    /// <summary>Applies the copy of the store, and saves the file if something has changed.</summary>
    public void Update()
    {
        var (secrets, now) = (files.Secrets, time.GetUtcNow());
        if (store.Records is { } records)
        {
            foreach (var (host, record) in records)
            {
                // A store that was restored from a backup can have an expired certificate.
                if (record.Certificate is { } issued && (issued.Expires > now || !(Find(host)?.Issued.Expires > issued.Expires)))
                {
                    Load(host, issued, secrets);
                }
            }

            bool IsGone(string host) => records.GetValueOrDefault(host)?.Certificate is null;
            _unusable = _unusable.RemoveRange(_unusable.Keys.Where(IsGone));
            _served = _served.RemoveRange(_served.Keys.Where(host => IsGone(host) && !allowed.Current.Contains(host)
                && (applied.Plan.Certificates is not null || _served[host].Issued.Expires <= now)));
        }

        if (_path is not null && _saved != (_served, secrets))
        {
            Save(_path, secrets);
        }
    }

    private void Load(string host, IssuedCertificate issued, SecretKeys secrets)
    {
        var known = Find(host);
        if (_unusable.TryGetValue(host, out var failed) ? failed.Issued == issued && failed.Secrets == secrets
            : known?.Issued == issued && known.Secrets == secrets)
        {
            return;
        }

        try
        {
            var key = secrets.Decrypt(issued.Key, AcmeFiles.KeyPurpose(host));
            var certificate = known?.Issued.Chain == issued.Chain && known.Key == key
                ? known.Certificate
                : PemFiles.ParseCertificate(issued.Chain, key, "The record", "the record");
            _served = _served.SetItem(host, new Served(issued, certificate, key, secrets));
            _unusable = _unusable.Remove(host);
        }
        catch (CryptographicException invalid)
        {
            _unusable = _unusable.SetItem(host, new Unusable(issued, secrets, invalid.Message));
            Log.CannotUse(logger, host, invalid.Message);
        }
    }

    private void Save(string path, SecretKeys secrets)
    {
        try
        {
            var content = _served.ToDictionary(
                static entry => entry.Key,
                entry => entry.Value.Issued with { Key = secrets.Encrypt(entry.Value.Key, AcmeFiles.KeyPurpose(entry.Key)) });
            StateFile.Replace(
                path, file => JsonSerializer.Serialize(file, content, CertificateJson.Default.DictionaryStringIssuedCertificate));
            (_saved, _fileError) = ((_served, secrets), null);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next update tries again.
            if (_fileError != failure.Message)
            {
                Log.CannotWrite(logger, path, _fileError = failure.Message);
            }
        }
    }

    /// <summary>A certificate in use, with its record, its private key in PEM, and the secret keys that decrypted it.</summary>
    internal sealed record Served(IssuedCertificate Issued, OwnCertificate Certificate, string Key, SecretKeys Secrets);

    private sealed record Unusable(IssuedCertificate Issued, SecretKeys Secrets, string Error);

    private static partial class Log
    {
        [LoggerMessage(EventId = 7510, Level = LogLevel.Error, Message = "cannot use the stored certificate of {Host}: {Reason}")]
        public static partial void CannotUse(ILogger logger, string host, string reason);

        [LoggerMessage(EventId = 7511, Level = LogLevel.Warning, Message = "the certificates in {Path} are not used: {Reason}")]
        public static partial void CannotRead(ILogger logger, string path, string reason);

        [LoggerMessage(EventId = 7512, Level = LogLevel.Warning, Message = "the certificates cannot be saved in {Path}: {Reason}")]
        public static partial void CannotWrite(ILogger logger, string path, string reason);
    }
}
