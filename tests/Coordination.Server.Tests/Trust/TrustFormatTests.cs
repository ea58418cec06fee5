using System.Text;
using Coordination.Processes;
using Coordination.Server.Trust;
using Coordination.StateMachine.Metadata;
using Coordination.Tokens;

namespace Coordination.Server.Tests.Trust;

/// <summary>The stored forms of the CA and of tokens. The key in the golden file belongs to no cluster.</summary>
public sealed class TrustFormatTests
{
    private static readonly string Golden = RepositoryFile.Read("tests/Coordination.Server.Tests/Trust/Golden/authority.txt");

    [Fact]
    public void The_CA_is_read_and_written_as_in_the_golden_file()
    {
        var authority = Parse("\uFEFF" + Golden.ReplaceLineEndings(" \r\n"));

        Assert.Equal((4, true, 2), (authority.Version, authority.Previous is not null, authority.Links.Count));
        Assert.Equal(Golden, Encoding.UTF8.GetString(authority.Serialize()));
    }

    [Fact]
    public void A_damaged_CA_is_refused()
    {
        var otherKey = Encoding.UTF8.GetString((Parse(Golden) with { Key = Authority.Create().Key }).Serialize());

        Assert.All(
            ["", Golden[..300], Golden.Replace("format 1", "format 2", StringComparison.Ordinal), otherKey],
            static text => Assert.Throws<InvalidDataException>(() => Parse(text)));
    }

    [Fact]
    public void Rows_have_their_documented_keys_and_bytes()
    {
        var token = new JoinToken("0a0b0c0d", "abc"u8.ToArray(), [], "");

        Assert.Equal(
            "trust/tokens/0a0b0c0d 0000000000000102ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
            Describe(TrustRows.Write(token, DateTimeOffset.FromUnixTimeSeconds(258))));
        Assert.EndsWith(
            "15ad01", Describe(TrustRows.Write(token with { IsForProxies = true }, DateTimeOffset.UnixEpoch)), StringComparison.Ordinal);
        Assert.Equal("trust/members/00000000000000ab 0000000000000003", Describe(TrustRows.WriteVersion(0xab, 3)));
        Assert.Equal("trust/authority", TrustRows.Write(MetadataSnapshot.Empty, Parse(Golden)).Key);
        Assert.Equal("trust/url 61", Describe(TrustRows.WriteClusterUrl("a")));
        Assert.Equal(
            "trust/settings/shop 320a610a62",
            Describe(Assert.Single(IssuedSetting.GetWrites(MetadataSnapshot.Empty, [new IssuedSetting("shop", 2, ["a", "b"])]))));
        Assert.Equal("2 60\na", new IssuedSetting("shop", 2, ["a"], DateTimeOffset.FromUnixTimeSeconds(60)).Format());

        static string Describe(MetadataWrite row) => $"{row.Key} {Convert.ToHexStringLower(row.Value!.Value.Span)}";
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_token_is_read_from_a_file_as_an_editor_saves_it(string encoding)
    {
        var token = JoinToken.Create(["https://a:2379", "https://[::1]:2379"], Parse(Golden).Root, isForProxies: false).Format();
        var file = Path.GetTempFileName();
        File.WriteAllText(file, $" {token[..80]}\r\n{token[80..]} \r\n", Encoding.GetEncoding(encoding));

        var read = JoinToken.Read(file, isForProxies: false);
        File.Delete(file);

        Assert.Equal(token, read.Format());
    }

    [Fact]
    public void No_part_of_a_token_is_accepted_or_repeated_in_the_error()
    {
        var token = JoinToken.Create(["https://a:2379"], Parse(Golden).Root, isForProxies: false).Format();

        for (var length = 0; length < token.Length; length++)
        {
            var refusal = Assert.Throws<InvalidDataException>(() => JoinToken.Read(token[..length], isForProxies: false));
            Assert.DoesNotContain(token.Split('.')[2], refusal.Message, StringComparison.Ordinal);
        }
    }

    private static Authority Parse(string text) => Authority.Parse(Encoding.UTF8.GetBytes(text));
}
