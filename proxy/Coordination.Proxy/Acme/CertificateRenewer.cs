namespace Coordination.Proxy;

/// <summary>
/// Orders and renews certificates, and encrypts the stored ones again after a change of the secret keys. Every proxy runs this loop. It
/// finds work in its copy of the store, takes the lock, and then reads the store again, because another proxy may have done the work.
/// </summary>
internal sealed partial class CertificateRenewer(
    CertificateStore store, AllowedHosts allowed, AppliedConfig applied, AcmeFiles files, ProxySettings proxy, TimeProvider time,
    ILogger<CertificateRenewer> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private SecretKeys? _encryptedWith;

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(CancellationToken stopping)
    {
        var loop = store.CreateLoop("order certificates");
        return loop.RunAsync(
            async token =>
            {
                while (true)
                {
                    Task[] changes = [store.Changed.Next, applied.Changed.Next];
                    await WorkAsync(token);
                    loop.Reset();
                    await Task.WhenAny([.. changes, Task.Delay(Interval, time, token)]);
                    token.ThrowIfCancellationRequested();
                }
            },
            stopping);
    }

    /// <summary>A proxy with the wrong secret keys must not order, or proxies would replace each other's certificates forever.</summary>
    private static bool CanDecrypt(string host, StoredCertificate record, SecretKeys secrets) =>
        new[] { record.Certificate?.Key, record.Order?.Key }
            .All(key => key is null || secrets.Find(key, AcmeFiles.KeyPurpose(host)) is not null);

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        var secrets = files.Secrets;
        if (store.Records is null || (store.Account is { } account && secrets.Find(account, AcmeFiles.AccountPurpose) is null))
        {
            return;
        }

        var isNewKey = _encryptedWith != secrets && store.Account is not null;
        if (!isNewKey && FindWork(secrets).Count == 0)
        {
            return;
        }

        await using var held = await store.LockAsync(cancellationToken);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(held.LostToken, cancellationToken);
        try
        {
            secrets = files.Secrets;
            if (_encryptedWith != secrets)
            {
                await EncryptAgainAsync(held, secrets, either.Token);
                _encryptedWith = secrets;
            }

            foreach (var host in FindWork(secrets).TakeWhile(_ => files.Secrets == secrets))
            {
                await WorkOnAsync(held, host, secrets, either.Token);
            }
        }
        catch (OperationCanceledException) when (held.IsLost && !cancellationToken.IsCancellationRequested)
        {
            throw new LockLostException("The lock was lost. Its next holder continues the order.");
        }
    }

    /// <summary>Returns the hosts with work, those whose certificates expire first at the front.</summary>
    private List<string> FindWork(SecretKeys secrets)
    {
        var (records, hosts, now) = (store.Records!, allowed.Current, time.GetUtcNow());
        return applied.Plan.Certificates is not { } settings ? [] :
        [
            .. from host in hosts.Union(records.Keys)
               let record = records.GetValueOrDefault(host, StoredCertificate.Empty)
               where hosts.Contains(host)
                   ? (RenewalRules.IsOrderDue(record, settings, now) || RenewalRules.IsCheckDue(record, settings, now))
                       && CanDecrypt(host, record, secrets)
                   : RenewalRules.IsObsolete(record, now)
               orderby record.Certificate?.Expires ?? DateTimeOffset.MaxValue
               select host,
        ];
    }

    private async Task WorkOnAsync(LockHandle held, string host, SecretKeys secrets, CancellationToken cancellationToken)
    {
        // After a restart, the plan comes from the state file for a moment. Its document could name a former authority.
        var plan = applied.Plan;
        if (plan.Certificates is not { } settings
            || await store.ReadDocumentVersionAsync(cancellationToken)
                != (plan.Snapshot.UnreadableDocument?.Version ?? plan.DocumentVersion))
        {
            return;
        }

        var (record, now) = (await store.ReadAsync(host, cancellationToken), time.GetUtcNow());
        if (!allowed.Current.Contains(host))
        {
            await (RenewalRules.IsObsolete(record, now) ? store.DeleteAsync(held, host, cancellationToken) : Task.CompletedTask);
            return;
        }

        var isOrderDue = RenewalRules.IsOrderDue(record, settings, now);
        if (!(isOrderDue || RenewalRules.IsCheckDue(record, settings, now)) || !CanDecrypt(host, record, secrets))
        {
            return;
        }

        using var key = await OpenAccountAsync(held, secrets, cancellationToken);
        using var connection = new AcmeConnection(files.Authorities, proxy.AcmeTimeout, time);
        var client = new AcmeClient(settings, connection, key, secrets);
        Task SaveAsync(StoredCertificate changed) => store.WriteAsync(held, host, changed, cancellationToken);
        if (!isOrderDue)
        {
            await SaveAsync(record with { Certificate = await RescheduleAsync(client, host, record.Certificate!, cancellationToken) });
            return;
        }

        if (record.Challenge is null && proxy.Listen.All(static url => url.Scheme == Uri.UriSchemeHttps))
        {
            record = record with { Challenge = CertificateSettings.TlsAlpn };
        }

        Log.Ordering(logger, record.Order is null ? "ordering" : "continuing the order of", host, settings.Authority);
        record = await new CertificateOrder(host, record, settings, client, secrets, SaveAsync, time).RunAsync(cancellationToken);
        if (record.Failure is { } failure)
        {
            Log.Failed(logger, host, failure.RetryAt, failure.Message);
        }
        else
        {
            Log.Received(logger, host, record.Certificate!.Expires);
        }
    }

    /// <summary>A new key is stored before the authority sees it, so that failures do not create several accounts.</summary>
    private async Task<AccountKey> OpenAccountAsync(LockHandle held, SecretKeys secrets, CancellationToken cancellationToken)
    {
        if (await store.ReadAccountAsync(cancellationToken) is not { } stored)
        {
            stored = secrets.Encrypt(AccountKey.CreatePem(), AcmeFiles.AccountPurpose);
            await store.WriteAccountAsync(held, stored, cancellationToken);
        }

        return new AccountKey(secrets.Decrypt(stored, AcmeFiles.AccountPurpose));
    }

    private async Task<IssuedCertificate> RescheduleAsync(
        AcmeClient client, string host, IssuedCertificate current, CancellationToken cancellationToken)
    {
        try
        {
            using var leaf = CertificateOrder.FindLeaf(current);
            var response = await client.FindRenewalInfoAsync(leaf, cancellationToken);
            var window = response?.Read(AcmeJson.Default.AcmeRenewalInfo).SuggestedWindow;
            return RenewalRules.Reschedule(current, window, response?.RetryAfter, time.GetUtcNow());
        }
        catch (AcmeException failure)
        {
            Log.NoRenewalInfo(logger, host, current.RenewAt, failure.Message);
            return RenewalRules.Reschedule(current, null, failure.RetryAfter ?? TimeSpan.FromHours(1), time.GetUtcNow());
        }
    }

    /// <summary>Runs once for each content of the key file, so proxies with different first keys do not undo each other forever.</summary>
    private async Task EncryptAgainAsync(LockHandle held, SecretKeys secrets, CancellationToken cancellationToken)
    {
        string Convert(string value, string purpose) =>
            SecretKeys.FindKeyId(value) != secrets.CurrentId && secrets.Find(value, purpose) is { } text
                ? secrets.Encrypt(text, purpose)
                : value;

        if (await store.ReadAccountAsync(cancellationToken) is { } account && Convert(account, AcmeFiles.AccountPurpose) is var converted
            && converted != account)
        {
            await store.WriteAccountAsync(held, converted, cancellationToken);
        }

        foreach (var (host, record) in await store.ReadAllAsync(cancellationToken))
        {
            var purpose = AcmeFiles.KeyPurpose(host);
            var changed = record with
            {
                Certificate = record.Certificate is { } issued ? issued with { Key = Convert(issued.Key, purpose) } : null,
                Order = record.Order is { } order ? order with { Key = Convert(order.Key, purpose) } : null,
            };
            if (changed != record)
            {
                await store.WriteAsync(held, host, changed, cancellationToken);
                Log.EncryptedAgain(logger, host, secrets.CurrentId);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7500, Level = LogLevel.Information, Message = "{Action} a certificate for {Host} at {Authority}")]
        public static partial void Ordering(ILogger logger, string action, string host, string authority);

        [LoggerMessage(
            EventId = 7501, Level = LogLevel.Information, Message = "received a certificate for {Host}, valid until {Expires:u}")]
        public static partial void Received(ILogger logger, string host, DateTimeOffset expires);

        [LoggerMessage(
            EventId = 7502, Level = LogLevel.Warning, Message = "cannot get a certificate for {Host}; retrying at {RetryAt:u}. {Reason}")]
        public static partial void Failed(ILogger logger, string host, DateTimeOffset retryAt, string reason);

        [LoggerMessage(
            EventId = 7503, Level = LogLevel.Information,
            Message = "cannot read the renewal information for {Host}; the renewal stays at {RenewAt:u}. {Reason}")]
        public static partial void NoRenewalInfo(ILogger logger, string host, DateTimeOffset renewAt, string reason);

        [LoggerMessage(EventId = 7504, Level = LogLevel.Information, Message = "encrypted the private key of {Host} with the key {KeyId}")]
        public static partial void EncryptedAgain(ILogger logger, string host, string keyId);
    }
}
