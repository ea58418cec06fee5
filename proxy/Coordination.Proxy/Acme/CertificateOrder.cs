using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Coordination.Proxy;

/// <summary>
/// One attempt to get a certificate, by the holder of the lock. Each step is stored before the authority acts on it, and the next step
/// follows from the order's status. So any proxy can continue the order after a crash. Not thread-safe.
/// </summary>
/// <param name="host">The host.</param>
/// <param name="record">Its current record.</param>
/// <param name="settings">The settings.</param>
/// <param name="client">The client of the authority.</param>
/// <param name="secrets">The secret keys, which can decrypt the record.</param>
/// <param name="save">Stores a new record.</param>
/// <param name="time">The clock.</param>
internal sealed class CertificateOrder(
    string host, StoredCertificate record, CertificateSettings settings, AcmeClient client, SecretKeys secrets,
    Func<StoredCertificate, Task> save, TimeProvider time)
{
    private const int ReadAttemptsMax = 5;

    /// <summary>The limit for one attempt, because other hosts wait for the lock.</summary>
    private static readonly TimeSpan AttemptMax = TimeSpan.FromMinutes(2);

    private readonly Backoff _polls = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(4), time);
    private StoredCertificate _record = record;

    /// <summary>Stores and returns the record with the new certificate, or with the failure.</summary>
    public async Task<StoredCertificate> RunAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(AttemptMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        StoredCertificate result;
        try
        {
            result = new StoredCertificate(await OrderAsync(either.Token), Challenge: _record.Challenge);
        }
        catch (Exception failure) when (failure is not (CoordinationException or LockLostException)
            && !cancellationToken.IsCancellationRequested)
        {
            // Unexpected failures get a pause, too. Otherwise they would repeat immediately and use up the authority's limits.
            var known = failure as AcmeException ?? (limit.IsCancellationRequested
                ? new AcmeException("timeout", $"The authority has not finished the order in {AttemptMax.TotalMinutes} minutes.")
                {
                    IsTransient = true,
                }
                : new AcmeException("other", failure.Message));
            result = RenewalRules.Fail(_record, settings, known, time.GetUtcNow());
        }

        await SaveAsync(result);
        return result;
    }

    /// <summary>Returns the first certificate of a chain; null if it is invalid.</summary>
    public static X509Certificate2? FindLeaf(IssuedCertificate? issued)
    {
        try
        {
            return issued is null ? null : X509Certificate2.CreateFromPem(issued.Chain);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private async Task<IssuedCertificate> OrderAsync(CancellationToken cancellationToken)
    {
        if (_record.Order?.Authority != settings.Authority)
        {
            using var replaced = _record.Certificate?.Authority == settings.Authority ? FindLeaf(_record.Certificate) : null;
            var url = await client.CreateOrderAsync(host, replaced, cancellationToken);
            var encrypted = secrets.Encrypt(AccountKey.CreatePem(), AcmeFiles.KeyPurpose(host));
            await SaveAsync(_record with { Order = new PendingOrder(settings.Authority, url, encrypted) });
        }

        var key = secrets.Decrypt(_record.Order!.Key, AcmeFiles.KeyPurpose(host));
        var (isAuthorized, isFinalized) = (false, false);
        while (true)
        {
            var response = await ReadAsync(_record.Order.Url, cancellationToken);
            var order = response.Read(AcmeJson.Default.AcmeOrder);
            switch (order.Status)
            {
                // The authorization of an invalid order has the more useful error.
                case "pending" or "invalid" when !isAuthorized && order.Authorizations is [var authorization, ..]:
                    await AuthorizeAsync(authorization, cancellationToken);
                    isAuthorized = true;
                    break;
                case "ready" when !isFinalized:
                    await FinalizeAsync(order, key, cancellationToken);
                    isFinalized = true;
                    break;
                case "pending" or "ready" or "processing":
                    await PauseAsync(response, cancellationToken);
                    break;
                case "valid" when order.Certificate is { } url:
                    return Accept(Encoding.UTF8.GetString((await ReadAsync(url, cancellationToken)).Body), key);
                default:
                    throw new AcmeException(order.Error?.Reason ?? "other", $"The order is {order.Status}. {order.Error?.Detail}".Trim());
            }
        }
    }

    /// <summary>Reads a resource. An authority with database replicas can respond with 404 shortly after it has created one.</summary>
    private async Task<AcmeResponse> ReadAsync(string url, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await client.PostAsync(url, null, cancellationToken);
            }
            catch (AcmeException missing) when (missing.IsNotFound && attempt < ReadAttemptsMax)
            {
                await _polls.WaitAsync(cancellationToken);
            }
        }
    }

    private async Task AuthorizeAsync(string url, CancellationToken cancellationToken)
    {
        var isStarted = false;
        AcmeException? refused = null;
        while (true)
        {
            var response = await ReadAsync(url, cancellationToken);
            var authorization = response.Read(AcmeJson.Default.AcmeAuthorization);
            if (authorization.Status == "valid")
            {
                _polls.Reset();
                return;
            }

            AcmeChallenge[] offered = [.. (authorization.Challenges ?? []).OfType<AcmeChallenge>()];
            ThrowIfFailed(authorization, offered);
            var challenge = Choose(offered);
            if (isStarted)
            {
                await (refused is not null && challenge.Status == "pending" ? throw refused : PauseAsync(response, cancellationToken));
                continue;
            }

            var answer = secrets.Encrypt(client.Key.Authorize(challenge.Token!), AcmeFiles.AnswerPurpose(host));
            await SaveAsync(_record with { Order = _record.Order! with { Answer = answer }, Challenge = challenge.Type });
            isStarted = true;
            try
            {
                await (challenge.Status == "pending" ? client.PostAsync(challenge.Url, [], cancellationToken) : Task.CompletedTask);
            }
            catch (AcmeException failure) when (!failure.IsTransient)
            {
                // The previous holder of the lock may have started the challenge. The next status shows whether it has.
                refused = failure;
            }
        }
    }

    /// <summary>Smallstep's server leaves a challenge pending after a failed validation, and only adds the error.</summary>
    private void ThrowIfFailed(AcmeAuthorization authorization, AcmeChallenge[] offered)
    {
        if (offered.FirstOrDefault(challenge => challenge.Status == "invalid"
            || (challenge is { Status: "pending", Error: not null } && challenge.Type == _record.Challenge)) is { } failed)
        {
            var port = failed.Type == CertificateSettings.Http ? 80 : 443;
            throw new AcmeException(
                failed.Error?.Reason ?? "other",
                $"The challenge {failed.Type} failed. Check that port {port} of {host} leads to the proxies. {failed.Error?.Detail}".Trim())
            {
                Challenge = failed.Type,
            };
        }

        if (authorization.Status != "pending")
        {
            throw new AcmeException("unauthorized", $"The authorization for {host} is {authorization.Status}.");
        }
    }

    private AcmeChallenge Choose(AcmeChallenge[] offered) =>
        settings.Challenges.OrderBy(type => type != _record.Challenge)
            .SelectMany(type => offered.Where(challenge => challenge.Type == type && challenge.Token is not null)).FirstOrDefault()
        ?? throw new AcmeException(
            "noChallenge", $"The authority offers only these challenges: {string.Join(", ", offered.Select(static other => other.Type))}.");

    private async Task FinalizeAsync(AcmeOrder order, string key, CancellationToken cancellationToken)
    {
        try
        {
            await client.FinalizeAsync(order, host, key, cancellationToken);
        }
        catch (AcmeException refused) when (refused.Reason == "orderNotReady")
        {
            // The request of the previous holder of the lock arrived first. It has the same key.
        }
    }

    /// <summary>Checks a chain before it replaces a certificate that works.</summary>
    private IssuedCertificate Accept(string chain, string key)
    {
        using var leaf = PemFiles.ParseCertificate(chain, key, "The authority's response", "the order").Leaf;
        var (now, expires) = (time.GetUtcNow(), new DateTimeOffset(leaf.NotAfter.ToUniversalTime()));
        var error = CertificateNames.FindMismatch(leaf, host)
            ?? (expires <= now ? "it has expired; check the clock of this machine" : null);
        return error is null
            ? new IssuedCertificate(
                settings.Authority, chain, _record.Order!.Key, now, expires, RenewalRules.GetRenewalTime(now, expires), now)
            : throw new AcmeException("invalidResponse", $"The new certificate cannot be used: {error}.");
    }

    private Task PauseAsync(AcmeResponse response, CancellationToken cancellationToken) => response.RetryAfter switch
    {
        { } pause when pause >= AttemptMax =>
            throw new AcmeException("timeout", "The authority is still processing the order.") { IsTransient = true, RetryAfter = pause },
        { } pause when pause > _polls.Pause => Task.Delay(pause, time, cancellationToken),
        _ => _polls.WaitAsync(cancellationToken),
    };

    private Task SaveAsync(StoredCertificate changed) => save(_record = changed);
}
