using System.Net;
using Coordination.Api.Access;
using Coordination.Partitioning.Requests;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Access;

/// <summary>The clock stands still, so a check that completes was not delayed.</summary>
public sealed class GuessLimitTests : IDisposable
{
    private const int UserBurst = 7;
    private const int AddressBurst = 13;
    private const string Home = "192.0.2.1";

    private static readonly string Hash = BCrypt.Net.BCrypt.HashPassword("right", 4);

    private readonly FakeTimeProvider _time = new();
    private readonly Passwords _passwords;
    private readonly GuessLimit _limit;

    public GuessLimitTests()
    {
        _passwords = new Passwords(new EtcdServiceOptions { DataDirectory = "" }, _time);
        _limit = new GuessLimit(_passwords, _time);
    }

    public void Dispose() => _passwords.Dispose();

    [Fact]
    public async Task Workers_with_an_old_password_delay_nobody()
    {
        Assert.DoesNotContain(true, await Task.WhenAll(Enumerable.Range(0, 500).Select(i => CheckAsync("ada", $"old {i % 2}"))));

        Assert.True(await CheckAsync("ada", "right"));
        Assert.True(await CheckAsync("bob", "right"));
        Assert.True(await _limit.CheckAsync("ada", "old 0", BCrypt.Net.BCrypt.HashPassword("old 0", 4), IPAddress.Parse(Home)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2000)]
    public async Task Many_clients_at_one_address_sign_in_together(int users) =>
        Assert.DoesNotContain(false, await Task.WhenAll(Enumerable.Range(0, 2000).Select(i => CheckAsync($"user {i % users}", "right"))));

    [Theory]
    [InlineData(Home, "::ffff:192.0.2.1")]
    [InlineData("2001:db8:1:2::1", "2001:db8:1:2:3::1")]
    [InlineData(null, null)]
    public async Task Guesses_delay_only_their_user_at_their_address_and_by_half_a_second(string? address, string? same)
    {
        await Task.WhenAll(Enumerable.Range(0, UserBurst).Select(i => CheckAsync("ada", $"guess {i}", address)));
        Assert.True(await CheckAsync("bob", "right", address));
        Assert.True(await CheckAsync("ada", "right", "2001:db8:1:3::1"));

        var right = CheckAsync("ada", "right", same);

        Assert.False(right.IsCompleted, "A fast response to the right password would show that slow ones are wrong.");
        _time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.True(await right);
    }

    [Fact]
    public async Task Parallel_guesses_are_refused_unchecked_even_if_one_is_right()
    {
        Assert.True(await CheckAsync("ada", "right"));
        await Task.WhenAll(Enumerable.Range(0, UserBurst).Select(i => CheckAsync("ada", $"first {i}")));

        Task<bool>[] guesses = [.. Enumerable.Range(0, 1000).Select(i => CheckAsync("ada", i is 30 or 999 ? "right" : $"guess {i}"))];
        _time.Advance(TimeSpan.FromSeconds(2));

        await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(guesses));
        Assert.Equal(4, guesses.Count(static guess => guess.IsCompletedSuccessfully));
        Assert.True(guesses[30].IsFaulted && guesses[999].IsFaulted);
        _time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.True(await CheckAsync("ada", "right"));
    }

    [Fact]
    public async Task Guesses_for_many_users_share_the_limit_of_their_address()
    {
        Assert.True(await CheckAsync("ada", "right"));
        await Task.WhenAll(Enumerable.Range(0, AddressBurst).Select(i => CheckAsync($"first {i}", "guess")));

        Task<bool>[] guesses = [.. Enumerable.Range(0, 1000).Select(i => CheckAsync($"user {i}", "guess"))];
        Assert.True(await CheckAsync("ada", "right"));
        _time.Advance(TimeSpan.FromSeconds(2));

        await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(guesses));
        Assert.InRange(guesses.Count(static guess => guess.IsCompletedSuccessfully), 8, 7 + Passwords.Concurrency);
    }

    [Fact]
    public void A_connection_skips_the_limit_only_for_its_user_and_until_it_guesses()
    {
        var connection = new ConnectionUser();
        connection.OnSignedIn("ada");
        Assert.False(connection.TryResume("root", isPasswordKnown: true));
        Assert.True(connection.TryResume("ada", isPasswordKnown: true));

        Assert.False(connection.TryResume("ada", isPasswordKnown: false));
        connection.OnSignedIn("ada");

        Assert.False(connection.TryResume("ada", isPasswordKnown: true));
    }

    private Task<bool> CheckAsync(string user, string password, string? address = Home) =>
        _limit.CheckAsync(user, password, Hash, address is null ? null : IPAddress.Parse(address))
            .WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
}
