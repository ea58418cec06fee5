using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Coordination.Proxy;

/// <summary>Answers the challenges of the order in progress, whichever proxy has placed it. Thread-safe.</summary>
internal sealed class ChallengeResponder(
    CertificateStore store, ServedCertificates served, AllowedHosts allowed, AcmeFiles files, TimeProvider time)
    : IAutomaticCertificates, IDisposable
{
    private const string AcmeIdentifier = "1.3.6.1.5.5.7.1.31";

    /// <summary>The limit of concurrent reads from the store, because anyone can send requests for challenges.</summary>
    private const int ReadsMax = 2;

    private static readonly PathString ChallengePath = "/.well-known/acme-challenge";
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _reads = new(ReadsMax);
    private volatile Tuple<string, OwnCertificate>? _lastCertificate;

    /// <inheritdoc/>
    public OwnCertificate? Find(string host) => served.Find(host)?.Certificate;

    /// <inheritdoc/>
    public async Task<OwnCertificate?> FindChallengeAsync(string host, CancellationToken cancellationToken)
    {
        host = host.ToLowerInvariant();
        if (await FindAnswerAsync(host, cancellationToken) is not { } answer)
        {
            return null;
        }

        var last = _lastCertificate;
        return (last?.Item1 == answer ? last : _lastCertificate = Tuple.Create(answer, CreateCertificate(host, answer))).Item2;
    }

    /// <summary>The middleware for HTTP-01. Other tokens go to the routes, because an instance can have its own ACME client.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Path.StartsWithSegments(ChallengePath, StringComparison.Ordinal, out var rest) && rest.HasValue
            ? AnswerAsync(context, rest.Value[1..], next)
            : next(context);

    /// <inheritdoc/>
    public void Dispose() => _reads.Dispose();

    private async Task AnswerAsync(HttpContext context, string token, RequestDelegate next)
    {
        var host = new HostString(context.Request.Headers.Host.ToString()).Host.ToLowerInvariant();
        if (await FindAnswerAsync(host, context.RequestAborted) is { } answer && answer.StartsWith($"{token}.", StringComparison.Ordinal))
        {
            context.Response.ContentType = "text/plain";
            await context.Response.WriteAsync(answer, context.RequestAborted);
        }
        else
        {
            await next(context);
        }
    }

    private async Task<string?> FindAnswerAsync(string host, CancellationToken cancellationToken)
    {
        var record = allowed.Current.Contains(host) ? await FindCurrentAsync(host, cancellationToken) : null;
        return files.Secrets.Find((record ?? store.Records?.GetValueOrDefault(host))?.Order?.Answer, AcmeFiles.AnswerPurpose(host));
    }

    /// <summary>Reads the store, because the authority can be faster than the watch. Returns null if the store is too slow.</summary>
    private async Task<StoredCertificate?> FindCurrentAsync(string host, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ReadTimeout);
        try
        {
            await _reads.WaitAsync(limit.Token);
            try
            {
                return await store.ReadAsync(host, limit.Token);
            }
            finally
            {
                _reads.Release();
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Creates the self-signed certificate of RFC 8737, section 3.</summary>
    private OwnCertificate CreateCertificate(string host, string answer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        var digest = new AsnWriter(AsnEncodingRules.DER);
        digest.WriteOctetString(SHA256.HashData(Encoding.UTF8.GetBytes(answer)));
        var request = new CertificateRequest("CN=ACME challenge", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509Extension(AcmeIdentifier, digest.Encode(), critical: true));
        using var signed = request.CreateSelfSigned(time.GetUtcNow().AddDays(-1), time.GetUtcNow().AddDays(7));
        return PemFiles.ParseCertificate(signed.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), "The challenge", "the challenge");
    }
}
