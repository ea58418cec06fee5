using Coordination.Applications;
using Grpc.Core;

namespace Coordination.Api.Applications;

/// <summary>Counts the watches of one stream for its application's budget. Only the stream's session uses it.</summary>
internal sealed class ApplicationWatches(ApplicationAccounts accounts, ApplicationAccount account, string user) : IDisposable
{
    private int _open;

    /// <summary>Returns the count for a stream of a user; null without an application.</summary>
    public static ApplicationWatches? Find(ApplicationAccounts accounts, string? user) =>
        accounts.Find(user) is { } found ? new ApplicationWatches(accounts, found, user!) : null;

    /// <inheritdoc cref="ApplicationAccounts.OpenStream"/>
    public async Task<StreamPermit?> OpenStreamAsync()
    {
        var budget = accounts.FindApplication(user)?.FindLimit(BudgetKind.Streams);
        await account.NewStreams.WaitAsync(account.CountOpen(ApplicationAccount.Pool.Streams), budget).ConfigureAwait(false);
        return accounts.OpenStream(user);
    }

    /// <summary>Delays the request for a new watch if the application has many.</summary>
    public Task ThrottleAsync() => account.NewWatches.WaitAsync(
        account.CountOpen(ApplicationAccount.Pool.Watches), accounts.FindApplication(user)?.FindLimit(BudgetKind.Watches));

    /// <summary>Counts a watch. Returns the refusal if the budget is used up.</summary>
    public Status? Open()
    {
        if (account.Open(ApplicationAccount.Pool.Watches, accounts.FindApplication(user)) is { } refusal)
        {
            return EtcdErrors.Of(refusal);
        }

        _open++;
        return null;
    }

    /// <summary>Ends a watch.</summary>
    public void Close()
    {
        if (_open > 0)
        {
            _open--;
            account.Close(ApplicationAccount.Pool.Watches);
        }
    }

    /// <summary>Ends all watches.</summary>
    public void Dispose()
    {
        while (_open > 0)
        {
            Close();
        }
    }
}
