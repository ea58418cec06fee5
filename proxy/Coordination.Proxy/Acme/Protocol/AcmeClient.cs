using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Coordination.Proxy;

/// <summary>
/// The requests of ACME (RFC 8555) and of its renewal information (RFC 9773) for one account. All methods throw
/// <see cref="AcmeException"/>. Not thread-safe.
/// </summary>
internal sealed class AcmeClient(CertificateSettings settings, AcmeConnection connection, AccountKey key, SecretKeys secrets)
{
    private const int NonceAttemptsMax = 10;

    private AcmeDirectory? _directory;
    private string? _account;

    public AccountKey Key => key;

    /// <summary>Creates an order, and returns its URL.</summary>
    /// <param name="host">The host.</param>
    /// <param name="replaced">The certificate that is renewed; null for none. Authorities exempt renewals from rate limits.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<string> CreateOrderAsync(string host, X509Certificate2? replaced, CancellationToken cancellationToken)
    {
        var directory = await GetDirectoryAsync(cancellationToken);
        var order = new JsonObject { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) };
        if (settings.Profile is { } profile)
        {
            order["profile"] = profile;
        }

        if (directory.RenewalInfo is not null && FindId(replaced) is { } id)
        {
            try
            {
                order["replaces"] = id;
                return (await PostAsync(directory.NewOrder, order, cancellationToken)).RequireLocation();
            }
            catch (AcmeException refused) when (!refused.IsTransient)
            {
                // An earlier order has replaced the certificate, or it belongs to another account.
                order.Remove("replaces");
            }
        }

        return (await PostAsync(directory.NewOrder, order, cancellationToken)).RequireLocation();
    }

    /// <summary>Requests the certificate of an order that is ready.</summary>
    public Task FinalizeAsync(AcmeOrder order, string host, string privateKey, CancellationToken cancellationToken)
    {
        using var own = ECDsa.Create();
        own.ImportFromPem(privateKey);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        var request = new CertificateRequest(string.Empty, own, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build(critical: true));
        return PostAsync(
            order.Finalize, new JsonObject { ["csr"] = Base64Url.EncodeToString(request.CreateSigningRequest()) }, cancellationToken);
    }

    /// <summary>Returns the renewal information of a certificate; null if the authority does not offer it.</summary>
    public async Task<AcmeResponse?> FindRenewalInfoAsync(X509Certificate2? certificate, CancellationToken cancellationToken) =>
        (await GetDirectoryAsync(cancellationToken)).RenewalInfo is { } url && FindId(certificate) is { } id
            ? await connection.SendAsync(HttpMethod.Get, $"{url.TrimEnd('/')}/{id}", null, cancellationToken)
            : null;

    /// <summary>Sends a signed request. Without a payload, it reads a resource.</summary>
    public async Task<AcmeResponse> PostAsync(string url, JsonObject? payload, CancellationToken cancellationToken)
    {
        _account ??= await RegisterAsync(cancellationToken);
        return await SendSignedAsync(url, payload, cancellationToken);
    }

    /// <summary>Returns the identifier of RFC 9773, section 4.1; null if the certificate does not name the key of its issuer.</summary>
    public static string? FindId(X509Certificate2? certificate) =>
        certificate?.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } issuer
            ? $"{Base64Url.EncodeToString(issuer.Span)}.{Base64Url.EncodeToString(certificate.SerialNumberBytes.Span)}"
            : null;

    private async Task<AcmeDirectory> GetDirectoryAsync(CancellationToken cancellationToken) => _directory ??=
        (await connection.SendAsync(HttpMethod.Get, settings.Authority, null, cancellationToken)).Read(AcmeJson.Default.AcmeDirectory);

    /// <summary>Returns the URL of the account. The authority creates an account only for a key that it does not know.</summary>
    private async Task<string> RegisterAsync(CancellationToken cancellationToken)
    {
        var directory = await GetDirectoryAsync(cancellationToken);
        if (directory.Meta?.TermsOfService is { Length: > 0 } terms && !settings.AcceptsTerms)
        {
            throw new AcmeException("terms", $"The authority has terms of service. Read {terms} and set 'acceptTerms' to true.");
        }

        var account = new JsonObject { ["termsOfServiceAgreed"] = settings.AcceptsTerms };
        if (settings.Email is { } email)
        {
            account["contact"] = new JsonArray(JsonValue.Create($"mailto:{email}"));
        }

        if (settings.ExternalAccount is { } external)
        {
            account["externalAccountBinding"] = key.Bind(directory.NewAccount, external.Id!, ReadMacKey(external.Key!.Trim()));
        }
        else if (directory.Meta is { ExternalAccountRequired: true })
        {
            throw new AcmeException(
                "externalAccountRequired", "The authority requires 'externalAccount' with the id and key that it issued.");
        }

        return (await SendSignedAsync(directory.NewAccount, account, cancellationToken)).RequireLocation();
    }

    private byte[] ReadMacKey(string text)
    {
        try
        {
            text = SecretKeys.IsEncrypted(text) ? secrets.Decrypt(text, SecretKeys.Configuration) : text;
            return Base64Url.DecodeFromChars(text.Replace('+', '-').Replace('/', '_'));
        }
        catch (Exception invalid) when (invalid is FormatException or CryptographicException)
        {
            throw new AcmeException("externalAccountRequired", $"The key of 'externalAccount' cannot be used. {invalid.Message}");
        }
    }

    private async Task<AcmeResponse> SendSignedAsync(string url, JsonObject? payload, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var nonce = connection.TakeNonce() ?? await GetNonceAsync(cancellationToken);
                return await connection.SendAsync(HttpMethod.Post, url, key.Sign(url, nonce, _account, payload), cancellationToken);
            }
            catch (AcmeException refused) when (refused.Reason == "badNonce" && attempt < NonceAttemptsMax)
            {
                // The error has a new nonce (RFC 8555, section 6.5).
            }
        }
    }

    private async Task<string> GetNonceAsync(CancellationToken cancellationToken)
    {
        var url = (await GetDirectoryAsync(cancellationToken)).NewNonce;
        await connection.SendAsync(HttpMethod.Head, url, null, cancellationToken);
        return connection.TakeNonce() ?? throw new AcmeException("invalidResponse", $"{url} sent no nonce.") { IsTransient = true };
    }
}
