namespace Coordination.Client.Tests.Connections;

/// <summary>The accepted formats are those of <c>etcdctl --endpoints</c> of etcd 3.4.</summary>
public sealed class EndpointAddressTests
{
    [Theory]
    [InlineData("127.0.0.1:2379", "http://127.0.0.1:2379/")]
    [InlineData("http://127.0.0.1:2379", "http://127.0.0.1:2379/")]
    [InlineData("http://127.0.0.1:2379/", "http://127.0.0.1:2379/")]
    [InlineData("127.0.0.1:2379/", "http://127.0.0.1:2379/")]
    [InlineData(" 127.0.0.1:2379 ", "http://127.0.0.1:2379/")]
    [InlineData("HTTP://LOCALHOST:2379", "http://localhost:2379/")]
    [InlineData("https://example.org:2379/path", "https://example.org:2379/")]
    [InlineData("http://user:password@example.org:2379", "http://example.org:2379/")]
    [InlineData("http://example.org", "http://example.org/")]
    [InlineData("example.org:80", "http://example.org/")]
    [InlineData("[::1]:2379", "http://[::1]:2379/")]
    [InlineData("http://[::1]:2379", "http://[::1]:2379/")]
    [InlineData(":2379", "http://localhost:2379/")]
    [InlineData("http://:2379", "http://localhost:2379/")]
    [InlineData("a:1, b:2,", "http://a:1/ http://b:2/")]
    [InlineData("http://a:1,https://b:2", "http://a:1/ https://b:2/")]
    public void All_formats_of_etcdctl_are_accepted(string text, string addresses)
    {
        List<string> errors = [];

        var read = EndpointAddress.Read(text, hasTls: false, errors).ToList();

        Assert.Empty(errors);
        Assert.Equal(addresses, string.Join(' ', read));
    }

    [Theory]
    [InlineData("https://alice:se%40cret@example.org:2379", "alice", "se@cret")]
    [InlineData("a:1,alice:x:y@b:2/", "alice", "x:y")]
    [InlineData("http://alice@example.org:2379", null, null)]
    [InlineData("http://example.org:2379/a:b@c", null, null)]
    public void An_address_can_have_a_user_with_a_password(string text, string? name, string? password)
    {
        var user = EndpointAddress.FindUser(text);

        Assert.Equal((name, password), (user?.Name, user?.Password));
    }

    [Theory]
    [InlineData("127.0.0.1:0", "port is 0")]
    [InlineData("http://127.0.0.1:0", "port is 0")]
    [InlineData("127.0.0.1:99999", "not a server address")]
    [InlineData("http://127.0.0.1:99999", "not a server address")]
    [InlineData("127.0.0.1", "no port")]
    [InlineData("localhost", "no port")]
    [InlineData("::1:2379", "not a server address")]
    [InlineData("//127.0.0.1:2379", "not a server address")]
    [InlineData("a:1;b:2", "not a server address")]
    [InlineData("a:1 b:2", "not a server address")]
    [InlineData("ftp://127.0.0.1:2379", "scheme 'ftp'")]
    [InlineData("unix://", "no file")]
    [InlineData("", "not a server address")]
    public void Other_formats_are_rejected_with_the_value_and_what_to_write(string text, string reason)
    {
        List<string> errors = [];

        Assert.Empty(EndpointAddress.Read(text, hasTls: false, errors));

        var error = Assert.Single(errors);
        Assert.StartsWith($"Endpoints has '{text}', ", error, StringComparison.Ordinal);
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.Contains("Write host:port", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Options_have_the_user_of_an_endpoint_unless_they_name_one()
    {
        var options = new CoordinationClientOptions { Endpoints = { new Uri("http://a:1"), new Uri("http://alice:se%40cret@b:2") } };
        Assert.Equal(("alice", "se@cret"), options.User);

        (options.UserName, options.Password) = ("bob", "other");
        Assert.Equal(("bob", "other"), options.User);
    }

    [Theory]
    [InlineData("http://bob:sec,ret@a:1")]
    [InlineData("http://bob:sec#ret@a:1")]
    [InlineData("http://bob:12/ret@a:1")]
    public void A_password_with_a_separator_is_refused_and_not_shown(string text)
    {
        List<string> errors = [];

        Assert.Empty(EndpointAddress.Read(text, hasTls: false, errors));

        Assert.Contains("%2C", Assert.Single(errors), StringComparison.Ordinal);
        Assert.DoesNotMatch("bob|sec|ret", errors[0]);
    }

    [Fact]
    public void An_error_does_not_show_the_password()
    {
        var options = new CoordinationClientOptions { Endpoints = { new Uri("htp://alice:secret@b:2") } };

        Assert.StartsWith("Endpoints has 'htp://b:2', ", Assert.Single(options.FindErrors()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_link_local_address_keeps_its_interface() =>
        Assert.Equal("fe80::1%1", Assert.Single(EndpointAddress.Read("http://[fe80::1%1]:2379", hasTls: false, [])).DnsSafeHost);

    [Fact]
    public void An_address_without_a_scheme_is_called_with_tls_by_a_client_that_has_tls() =>
        Assert.Equal("https://example.org:2379/", Assert.Single(EndpointAddress.Read("example.org:2379", hasTls: true, [])).ToString());

    [Theory]
    [InlineData("unix:///run/Coordinator.sock", "/run/Coordinator.sock")]
    [InlineData("unixs:///run/coordinator.sock", "/run/coordinator.sock")]
    [InlineData("unix://localhost:2379", "localhost:2379")]
    [InlineData("http://localhost:2379", null)]
    public void A_unix_socket_has_a_file(string text, string? file) =>
        Assert.Equal(file, EndpointAddress.FindSocketFile(Assert.Single(EndpointAddress.Read(text, hasTls: false, []))));
}
