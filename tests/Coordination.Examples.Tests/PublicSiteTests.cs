namespace Coordination.Examples.Tests;

/// <summary>Follows docs/guides/public-site.md, with Pebble as the authority and static files as the issuer.</summary>
public sealed class PublicSiteTests
{
    /// <summary>Replaces the reader's values. curl resolves names below "localhost" by itself.</summary>
    private const string Internet = """
        for project in Coordination.Server Coordination.Ctl Coordination.Proxy; do PATH=$PATH:$PWD/artifacts/bin/$project/release; done
        cd "$(mktemp -d)"
        name=shop.localhost authority=https://127.0.0.1:14000/dir issuer=http://127.0.0.1:9000
        export no_proxy='*'

        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 \
            -keyout key -out pebble.pem 2> /dev/null
        echo '{ "pebble": { "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": "pebble.pem", "privateKey": "key", "httpPort": 80, "tlsPort": 443 } }' > pebble.json
        pebble-challtestsrv -defaultIPv6= -http01= -https01= -tlsalpn01= > dns.log 2>&1 &
        PEBBLE_VA_NOSLEEP=1 pebble -config=pebble.json -dnsserver=127.0.0.1:8053 > pebble.log 2>&1 &
        expect 'curl -sf --cacert pebble.pem -o root.pem https://127.0.0.1:15000/roots/0' ''
        export SSL_CERT_FILE=$PWD/pebble.pem CURL_CA_BUNDLE=$PWD/root.pem

        encode() { basenc --base64url -w 0 | tr -d =; }
        mkdir -p issuer/.well-known
        printf '{ "issuer": "%s", "jwks_uri": "%s/keys" }' $issuer $issuer > issuer/.well-known/openid-configuration
        modulus=$(openssl rsa -in key -noout -modulus | cut -d = -f 2 | basenc --base16 -d | encode)
        printf '{ "keys": [{ "kty": "RSA", "n": "%s", "e": "AQAB" }] }' $modulus > issuer/keys
        python3 -m http.server -b 127.0.0.1 -d issuer 9000 > issuer.log 2>&1 &
        token=$(printf '{"alg":"RS256"}' | encode).$(printf '{"iss":"%s","aud":"shop","sub":"ada","exp":4000000000}' $issuer | encode)
        token=$token.$(printf %s $token | openssl dgst -sha256 -sign key | encode)
        """;

    [Fact]
    public async Task A_service_gets_a_certificate_and_sign_in_with_the_commands_of_the_page()
    {
        await DebianPackage.Require("pebble", "pebble", TestContext.Current.CancellationToken);
        await DebianPackage.Require("openssl", "openssl", TestContext.Current.CancellationToken);

        var run = await PageScript.Run("docs/guides/public-site.md", Internet, after: "echo orders: $(grep -c 'Added order' pebble.log)");

        Assert.EndsWith("orders: 1\n", run.Output, StringComparison.Ordinal);
    }
}
