using Coordination.Api.Access;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Access;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Access;

public sealed class SignedInUsersTests
{
    [Fact]
    public async Task A_user_who_signs_in_for_each_request_displaces_only_its_own_tokens()
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMilliseconds(1) };
        var users = new SignedInUsers(access: null!, new PlainTokens(time), new EtcdServiceOptions(), time) { KeptMax = 100 };
        var (quiet, busy) = (await users.FindAsync("quiet.0"), await users.FindAsync("busy.0"));

        for (var i = 1; i < 3000; i++)
        {
            await users.FindAsync($"busy.{i}");
        }

        Assert.Same(quiet, await users.FindAsync("quiet.0"));
        Assert.NotSame(busy, await users.FindAsync("busy.0"));
    }

    private sealed class PlainTokens(TimeProvider time) : ITokenFormat
    {
        public bool IsExtendedByUse => true;

        public ValueTask<string> CreateAsync(StoredUser user, ulong revision, DateTimeOffset now) => throw new NotSupportedException();

        public ValueTask<TokenContent?> VerifyAsync(string token) =>
            new(new TokenContent(token.Split('.')[0], time.GetUtcNow().AddDays(1)));
    }
}
