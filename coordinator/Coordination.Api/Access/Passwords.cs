using System.Text;
using Coordination.Partitioning.Requests;
using Hash = BCrypt.Net.BCrypt;

namespace Coordination.Api.Access;

/// <summary>
/// Hashes and verifies passwords with bcrypt, as etcd does. A hash takes tens of milliseconds of processor time, so bcrypt uses at most
/// half of the cores. Thread-safe.
/// </summary>
internal sealed class Passwords : IDisposable
{
    /// <summary>
    /// The number of requests that can wait. Later ones are refused, so that a flood of them does not delay users for long.
    /// </summary>
    private const int WaitingMax = 256;

    /// <summary>The part of a password that bcrypt uses. Longer ones that earlier releases accepted still sign in.</summary>
    private const int BytesMax = 72;

    /// <summary>A hash for unknown users. It is verified, too, so that the time of a response does not show which users exist.</summary>
    private readonly Lazy<string> _noHash;

    private readonly SemaphoreSlim _cores = new(Concurrency);
    private readonly VerifiedPasswords _verified;
    private readonly int _cost;
    private int _waiting;

    public Passwords(EtcdServiceOptions options, TimeProvider time)
    {
        _cost = options.PasswordHashCost;
        _noHash = new Lazy<string>(() => Hash.HashPassword(string.Empty, _cost), LazyThreadSafetyMode.PublicationOnly);
        _verified = new VerifiedPasswords(
            (password, hash) => RunAsync(() => Hash.Verify(password, hash)), options.AuthTokenLifetime, time);
    }

    /// <summary>Gets the number of hashes that are computed together.</summary>
    public static int Concurrency { get; } = Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>Hashes a new password.</summary>
    /// <exception cref="Grpc.Core.RpcException">The password is too long, or too many requests are waiting.</exception>
    public Task<string> HashAsync(string password) => Encoding.UTF8.GetByteCount(password) <= BytesMax
        ? RunAsync(() => Hash.HashPassword(password, _cost))
        : throw EtcdErrors.Refuse(EtcdErrors.PasswordTooLong(BytesMax));

    /// <summary>Returns whether a recent verification has shown that a password matches a hash.</summary>
    public bool IsKnown(string password, string? hash) => hash is not null && _verified.IsKnown(password, hash);

    /// <summary>Returns whether a password matches a hash. A user without a password has the hash null, which never matches.</summary>
    /// <exception cref="Grpc.Core.RpcException">Too many requests are waiting.</exception>
    public Task<bool> VerifyAsync(string password, string? hash) => hash is not null
        ? _verified.VerifyAsync(password, hash)
        : RunAsync(() => Hash.Verify(password, _noHash.Value) && false);

    /// <inheritdoc/>
    public void Dispose() => _cores.Dispose();

    private async Task<T> RunAsync<T>(Func<T> work)
    {
        if (Interlocked.Increment(ref _waiting) > WaitingMax)
        {
            Interlocked.Decrement(ref _waiting);
            throw EtcdErrors.Refuse(Refusals.Overloaded("too many sign-ins are waiting"));
        }

        try
        {
            await _cores.WaitAsync().ConfigureAwait(false);
            try
            {
                // A hash takes up to seconds, which replicas on the thread pool must not wait for.
                return await Task.Factory.StartNew(
                    work,
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                    TaskScheduler.Default).ConfigureAwait(false);
            }
            finally
            {
                _cores.Release();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
