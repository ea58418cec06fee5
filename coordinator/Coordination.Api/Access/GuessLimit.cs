using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Coordination.Api.Access;

/// <summary>
/// Checks passwords, and limits how many different wrong ones an address can try. A repeated wrong password reveals nothing new, so it is
/// not counted, and programs with an old password delay no other client. Thread-safe.
/// </summary>
internal sealed class GuessLimit(Passwords passwords, TimeProvider time)
{
    /// <summary>The number of wrong passwords after which all are forgotten. Each then counts once more.</summary>
    private const int WrongMax = 8192;

    /// <summary>The length of an IPv6 network. A client can usually use all addresses of its network.</summary>
    private const int NetworkBytes = 8;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);
    private readonly ConcurrentDictionary<Guid, bool> _wrong = new();
    private readonly GuessQueues _ofUserAtAddress = new(TimeSpan.FromMilliseconds(500), concurrency: 1, time);

    /// <summary>Has twice the rate of one user, so that guesses for one user do not delay the others.</summary>
    private readonly GuessQueues _ofAddress = new(TimeSpan.FromMilliseconds(250), Passwords.Concurrency, time);

    /// <summary>Returns whether a password matches a hash.</summary>
    /// <param name="user">The name of the user, which need not exist.</param>
    /// <param name="password">The password.</param>
    /// <param name="hash">The user's hash; null if there is none.</param>
    /// <param name="address">The address of the client. Clients without one, such as those of grains, share a limit.</param>
    /// <exception cref="Grpc.Core.RpcException">The limit is reached, or the member is overloaded.</exception>
    public async Task<bool> CheckAsync(string user, string password, string? hash, IPAddress? address)
    {
        var (arrived, origin) = (time.GetTimestamp(), NameOf(address));
        var client = Digest($"{origin} {user}");
        var guess = Digest($"{client} {hash} {password}");

        // A known password also waits for its turn. Otherwise each delay or refusal would show that a guess is wrong.
        return !IsRepeated() && await _ofUserAtAddress.CheckAsync(client, arrived, IsRepeated, CheckInTurnAsync).ConfigureAwait(false);

        bool IsRepeated() => _wrong.ContainsKey(guess);

        async Task<bool> CheckInTurnAsync() => passwords.IsKnown(password, hash)
            || await _ofAddress.CheckAsync(Digest(origin), arrived, IsRepeated, () => VerifyAsync(guess, password, hash))
                .ConfigureAwait(false);
    }

    private static string NameOf(IPAddress? address) =>
        address is null ? string.Empty
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4().ToString()
        : address.AddressFamily == AddressFamily.InterNetworkV6 ? Convert.ToHexString(address.GetAddressBytes(), 0, NetworkBytes)
        : address.ToString();

    private Guid Digest(string text) => new(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    private async Task<bool> VerifyAsync(Guid guess, string password, string? hash)
    {
        if (await passwords.VerifyAsync(password, hash).ConfigureAwait(false))
        {
            return true;
        }

        if (_wrong.Count >= WrongMax)
        {
            _wrong.Clear();
        }

        _wrong[guess] = true;
        return false;
    }
}
