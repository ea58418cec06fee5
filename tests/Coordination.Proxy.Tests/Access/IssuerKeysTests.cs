using System.Threading.Channels;
using Coordination.Tokens;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Proxy.Tests.Access;

public sealed class IssuerKeysTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Channel<Download> _downloads = Channel.CreateUnbounded<Download>();
    private readonly IssuerKeys _keys;

    public IssuerKeysTests()
    {
        _keys = new IssuerKeys("issuer", Begin, _time, NullLogger.Instance);
    }

    [Fact]
    public async Task Requests_share_one_download_and_stop_waiting_for_a_slow_issuer()
    {
        var waiting = Enumerable.Range(0, 1_000).Select(_ => _keys.FindAsync("a").AsTask()).ToList();
        var download = await Next();

        _time.Advance(IssuerKeys.WaitMax);

        Assert.All(await Task.WhenAll(waiting), Assert.Null);
        Assert.Null(await FindAtOnce("a"));
        Assert.Equal(0, _downloads.Reader.Count);
        download.SetResult([Key("a")]);
        await Until("a", 1);
    }

    [Fact]
    public async Task A_new_key_is_loaded_for_its_first_token_but_unknown_keys_do_not_flood_the_issuer()
    {
        await Load("a");
        Assert.Empty((await _keys.FindAsync("b"))!);

        _time.Advance(IssuerKeys.Pause);
        await Load("b");

        Assert.Empty((await _keys.FindAsync("a"))!);
        Assert.Equal(0, _downloads.Reader.Count);
    }

    [Fact]
    public async Task Revoked_keys_disappear_with_the_next_refresh()
    {
        await Load("a");
        _time.Advance(IssuerKeys.RefreshAge);
        Assert.Single((await FindAtOnce("a"))!);
        (await Next()).SetResult([Key("b")]);
        await Until("a", 0);

        _time.Advance(IssuerKeys.StaleAge);
        var waiting = _keys.FindAsync("b");
        (await Next()).SetResult([Key("c")]);
        Assert.Empty((await waiting)!);
    }

    [Fact]
    public async Task Known_keys_outlast_an_outage_of_a_day_and_no_request_waits_for_a_failed_issuer()
    {
        await Load("a");
        _time.Advance(IssuerKeys.StaleAge);
        var first = _keys.FindAsync("a");
        (await Next()).SetException(new HttpRequestException());
        Assert.Single((await first)!);

        _time.Advance(IssuerKeys.Pause);
        Assert.Single((await FindAtOnce("a"))!);
        Assert.Empty((await FindAtOnce("b"))!);
        var download = await Next();
        _time.Advance(IssuerKeys.AgeMax);
        Assert.Null(await FindAtOnce("a"));

        download.SetResult([Key("a")]);
        await Until("a", 1);
    }

    [Fact]
    public async Task A_failed_download_is_reported_while_tokens_need_an_unknown_key()
    {
        await Load("a");
        _time.Advance(IssuerKeys.StaleAge);
        var known = _keys.FindAsync("a");
        (await Next()).SetException(new HttpRequestException("HTML"));
        await known;
        Assert.Null(_keys.FindFailure());

        Assert.Empty((await FindAtOnce("b"))!);
        Assert.Equal("its keys cannot be loaded (HTML).", _keys.FindFailure());

        _time.Advance(IssuerKeys.Pause);
        await FindAtOnce("b");
        (await Next()).SetResult([Key("b")]);
        await Until("b", 1);
        Assert.Null(_keys.FindFailure());
    }

    private static JsonWebKey Key(string id) => new() { KeyId = id };

    private async Task Load(string keyId)
    {
        var waiting = _keys.FindAsync(keyId);
        (await Next()).SetResult([Key(keyId)]);
        Assert.Equal(keyId, Assert.Single((await waiting)!).KeyId);
    }

    /// <summary>Waits until a background download has taken effect.</summary>
    private async Task Until(string keyId, int count)
    {
        while ((await _keys.FindAsync(keyId))?.Length != count)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }

    private ValueTask<SecurityKey[]?> FindAtOnce(string keyId)
    {
        var found = _keys.FindAsync(keyId);
        Assert.True(found.IsCompleted);
        return found;
    }

    private ValueTask<Download> Next() => _downloads.Reader.ReadAsync(TestContext.Current.CancellationToken);

    private Task<IReadOnlyList<SecurityKey>> Begin(CancellationToken cancellationToken)
    {
        var download = new Download();
        _downloads.Writer.TryWrite(download);
        return download.Task;
    }

    private sealed class Download : TaskCompletionSource<IReadOnlyList<SecurityKey>>;
}
