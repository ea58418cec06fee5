using System.Text;
using Coordination.Ctl.Ui;

namespace Coordination.Ctl.Tests.Ui;

public sealed class SignInLinkTests
{
    private const string SignIn = "/v3/auth/authenticate";

    private readonly SignInLink _link = new("ops:1", "secret");

    private string Key => _link.Fragment.Split('=', ':')[1];

    [Fact]
    public void A_sign_in_with_the_key_gets_the_password()
    {
        Assert.Equal($"#sign-in={Key}:ops%3A1", _link.Fragment);
        Assert.Equal("""{"name":"ops:1","password":"secret"}""", Translate(SignIn, $$"""{"name":"root","password":"{{Key}}"}"""));
    }

    [Theory]
    [InlineData(SignIn, """{"name":"ops:1","password":"guess"}""")]
    [InlineData(SignIn, """{"name":"ops:1"}""")]
    [InlineData(SignIn, """["KEY"]""")]
    [InlineData(SignIn, "")]
    [InlineData("/v3/auth/user/add", """{"name":"other","password":"KEY"}""")]
    public void Other_requests_are_unchanged(string path, string template)
    {
        var body = template.Replace("KEY", Key, StringComparison.Ordinal);

        Assert.Equal(body, Translate(path, body));
    }

    private string Translate(string path, string body) => Encoding.UTF8.GetString(_link.Translate(path, Encoding.UTF8.GetBytes(body)));
}
