using System.Collections.Concurrent;

namespace OrleansCluster;

/// <summary>Simulated customers that deposit money and lock the vault through both front ends, and verify the responses.</summary>
internal sealed class Customers(Ports ports, TimeSpan pause) : IDisposable
{
    private const int Accounts = 8;
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(500);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(30) };
    private readonly ConcurrentBag<Visit> _visits = [];
    private readonly int[] _balances = new int[Accounts];
    private readonly int[] _successes = new int[Accounts + 2];
    private Task _running = Task.CompletedTask;
    private volatile bool _isStopping;
    private int _failures;
    private int _lost;

    /// <summary>Gets the number of acknowledged deposits.</summary>
    public int Deposits => _successes.Take(Accounts).Sum();

    public int Visits => _visits.Count;

    /// <summary>Gets the number of failed requests. A failed deposit may have been stored.</summary>
    public int Failures => _failures;

    /// <summary>Gets the number of acknowledged deposits that a later balance did not contain.</summary>
    public int LostDeposits => _lost;

    /// <summary>Gets the number of visits that began before the visit with the previous fencing token had ended.</summary>
    public int Overlaps
    {
        get
        {
            var visits = _visits.OrderBy(visit => visit.FencingToken).ToList();
            return visits.Zip(visits.Skip(1)).Count(pair => pair.Second.Entered < pair.First.Left);
        }
    }

    public void Start() => _running = Task.WhenAll(Enumerable.Range(0, _successes.Length).Select(RepeatAsync));

    /// <summary>Waits until each customer has been served again.</summary>
    public async Task WaitUntilServedAsync(CancellationToken token)
    {
        int[] before = [.. _successes];
        while (_successes.Where((successes, customer) => successes < before[customer] + 2).Any())
        {
            await Task.Delay(pause, token);
        }
    }

    /// <summary>Stops the customers, and returns the sum of the stored balances.</summary>
    public async Task<int> StopAsync(CancellationToken token)
    {
        _isStopping = true;
        await _running.WaitAsync(token);
        for (var account = 0; account < Accounts; account++)
        {
            Check(account, await _http.GetFromJsonAsync<int>(UrlOf(account, $"accounts/{account}"), token), added: 0);
        }

        return _balances.Sum();
    }

    public void Dispose()
    {
        _isStopping = true;
        _http.Dispose();
    }

    private async Task RepeatAsync(int customer)
    {
        while (!_isStopping)
        {
            try
            {
                if (customer < Accounts)
                {
                    Check(customer, await PostAsync<int>(customer, $"accounts/{customer}?amount=1"), added: 1);
                }
                else
                {
                    _visits.Add(await PostAsync<Visit>(customer, "vault/visits"));
                }

                Interlocked.Increment(ref _successes[customer]);
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or ObjectDisposedException)
            {
                Interlocked.Increment(ref _failures);
                await Task.Delay(FailurePause);
            }

            await Task.Delay(pause);
        }
    }

    private void Check(int account, int balance, int added)
    {
        Interlocked.Add(ref _lost, Math.Max(0, _balances[account] + added - balance));
        _balances[account] = balance;
    }

    private async Task<T> PostAsync<T>(int customer, string path)
    {
        using var response = await _http.PostAsync(UrlOf(customer, path), content: null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T>())!;
    }

    private Uri UrlOf(int customer, string path) => new(ports.FrontEndOf(1 + (customer % 2)), path);
}
