using Coordination.Ctl.Applications;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Tests.Applications;

public sealed class GrantTests
{
    [Theory]
    [InlineData("register")]
    [InlineData("register *")]
    [InlineData("register .app-shop")]
    [InlineData("register orders@west")]
    [InlineData("register a/b")]
    [InlineData("lock a*b")]
    [InlineData("lock invoices/")]
    [InlineData("serve shop.example.org:443")]
    [InlineData("serve https://shop.example.org")]
    [InlineData("serve /a/../b")]
    [InlineData("role root")]
    [InlineData("own everything")]
    public void An_invalid_grant_is_refused(string text) => Assert.Throws<CommandException>(() => Grant.Parse([text]));

    [Fact]
    public void Grants_are_stored_in_one_spelling()
    {
        var grants = Grant.Parse(["serve Shop.Example.org./api/", "lock", "a/*", "serve", "/"]);

        Assert.Equal("serve shop.example.org/api, lock a/*, serve /", string.Join(", ", new Application("a", []).With(grants).Grants));
    }

    [Fact]
    public void No_default_grant_reaches_a_similar_name_or_the_keys_of_the_product()
    {
        string[] prefixes = [.. WritesOf("a").Select(static access => access.Pattern.Split('/')[0]).Where(static first => first != "a")];

        Assert.DoesNotContain(WritesOf("a"), static access => WritesOf("a-b").Concat(WritesOf("ab")).Any(access.Overlaps));
        Assert.All(prefixes, static prefix => Assert.True(Application.IsReserved(prefix), prefix));
        Assert.False(Application.IsName("a.holders"));

        static IEnumerable<KeyAccess> WritesOf(string name) =>
            Grant.DefaultsOf(name).SelectMany(GrantKeys.Of).Where(static access => access.CanWrite);
    }
}
