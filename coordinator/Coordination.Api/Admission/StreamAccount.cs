using System.Net;
using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Watching;
using Coordination.Applications;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using static Coordination.Api.Applications.ApplicationAccount;

namespace Coordination.Api.Admission;

/// <summary>
/// Charges a stream or a waiting call, and each of its watches, to the application's budget, the user's limits and the member's memory, in
/// this order. Disposal returns everything, also after a refusal. Only the stream's own loop uses it.
/// </summary>
internal sealed class StreamAccount(ApplicationAccounts accounts, UserLimits limits, Caller? caller, IPAddress? address) : IDisposable
{
    private const int SmallPartBytes = 4 << 10;

    private readonly ApplicationAccount? _application = accounts.Find(caller?.User);
    private readonly string? _limitedUser = caller is not null && limits.IsOn ? limits.FindLimited(caller) : null;

    /// <summary>An entry for each watch, with its permit if the user has a limit.</summary>
    private readonly Stack<IDisposable?> _watches = [];
    private Pool? _pool;
    private IDisposable? _permit;
    private IDisposable? _credentialUse;
    private Reservation? _reserved;
    private ClientMemory? _memory;

    /// <summary>Gets a token that is cancelled when the application is evicted or removed.</summary>
    public CancellationToken Evicted { get; private set; }

    /// <summary>Gets the maximum size of one write to the connection, in bytes; null without a ticket.</summary>
    public int? PartBytes => _memory is null ? null : _memory.IsCrowded ? SmallPartBytes : WatchResponseWriter.BytesPerFlush;

    /// <summary>Charges the call of a method.</summary>
    /// <param name="policy">The policy of the method.</param>
    /// <param name="isWatch">Whether the call is a watch for the limits of its user.</param>
    /// <exception cref="RpcException">The call is refused.</exception>
    public void OpenCall(CallPolicy policy, bool isWatch)
    {
        ChargeApplication(policy.IsRenewal ? Pool.RenewalStreams : Pool.Streams);
        if (isWatch && ChargeUser(out _permit) is { } refusal)
        {
            throw EtcdErrors.Refuse(refusal);
        }

        if (policy.IsRenewal)
        {
            Ticket.Current?.BeginSession();
        }
        else
        {
            Reserve(Cost.RecipeWaitBytes);
        }
    }

    /// <summary>Charges a wait whose ticket has already reserved its memory (<see cref="CallPolicy.Wait"/>).</summary>
    /// <exception cref="RpcException">The wait is refused.</exception>
    public void OpenHttpWait() => ChargeApplication(Pool.Streams);

    /// <summary>Charges a stream of etcd's Watch service.</summary>
    /// <exception cref="RpcException">The stream is refused.</exception>
    public async Task OpenWatchStreamAsync()
    {
        await ThrottleAsync(_application?.NewStreams, Pool.Streams, BudgetKind.Streams).ConfigureAwait(false);
        ChargeApplication(Pool.Streams);
        _permit = _limitedUser is null ? null : limits.OpenStream(_limitedUser);
        Reserve(Cost.WatchStreamBytes);
    }

    /// <summary>Delays the request for a new watch if the application has many. Any thread can call it.</summary>
    public Task ThrottleWatchAsync() => ThrottleAsync(_application?.NewWatches, Pool.Watches, BudgetKind.Watches);

    /// <summary>Charges a watch. Returns the refusal if a limit is reached.</summary>
    public Status? OpenWatch(long bytes)
    {
        // A permit that could not be stored would never be returned.
        _watches.EnsureCapacity(_watches.Count + 1);
        if (_application?.Open(Pool.Watches, accounts.FindApplication(caller?.User)) is { } exceeded)
        {
            return EtcdErrors.Of(exceeded);
        }

        var refusal = ChargeUser(out var permit);
        _watches.Push(permit);
        refusal ??= _reserved?.Require(_reserved.Bytes + bytes) is { } shortage ? EtcdErrors.Of(shortage) : null;
        if (refusal is not null)
        {
            CloseWatch(0);
        }

        return refusal;
    }

    public void CloseWatch(long bytes)
    {
        _watches.Pop()?.Dispose();
        _application?.Close(Pool.Watches);
        _reserved?.TryResize(_reserved.Bytes - bytes);
    }

    public void OnSent(long bytes)
    {
        if (_limitedUser is not null)
        {
            limits.OnBytes(_limitedUser, bytes);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_watches.Count > 0)
        {
            CloseWatch(0);
        }

        _reserved?.Dispose();
        _permit?.Dispose();
        if (_pool is { } pool)
        {
            _pool = null;
            _application!.Close(pool);
            _credentialUse?.Dispose();
        }
    }

    private Task ThrottleAsync(LeakThrottle? throttle, Pool pool, BudgetKind kind) =>
        throttle?.WaitAsync(_application!.CountOpen(pool), accounts.FindApplication(caller?.User)?.FindLimit(kind)) ?? Task.CompletedTask;

    private void ChargeApplication(Pool pool)
    {
        if (_application is null)
        {
            return;
        }

        // The token comes first, so an eviction or a removal is either seen here or cancels it.
        var evicted = _application.Ended;
        var stored = accounts.FindApplication(caller?.User) ?? throw EtcdErrors.Refuse(EtcdErrors.AccessWithdrawn);
        _application.OnRequest();
        if (stored.FindLimit(BudgetKind.Streams) is not null)
        {
            Ticket.Current?.ChargeTo(_application);
        }

        _pool = stored.IsEvicted ? throw EtcdErrors.Refuse(EtcdErrors.Evicted(_application.Name))
            : _application.Open(pool, stored) is { } refusal ? throw EtcdErrors.Refuse(refusal)
            : pool;
        Evicted = evicted;
        _credentialUse = _application.Clients.OpenStream(caller!.User!, address);
    }

    private Status? ChargeUser(out IDisposable? permit)
    {
        var opened = _limitedUser is null ? default : limits.OpenWatch(_limitedUser);
        permit = opened.Permit;
        return opened.Refusal;
    }

    private void Reserve(long bytes)
    {
        try
        {
            var call = CallMemory.Current;
            (_memory, _reserved) = (call?.Memory, call?.OpenWatch(bytes));
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }
}
