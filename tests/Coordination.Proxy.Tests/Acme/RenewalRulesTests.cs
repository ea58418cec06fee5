using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Proxy.Tests.Acme;

public sealed class RenewalRulesTests
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly CertificateSettings Settings = new("https://ca.test/dir", ["a.test"], ["http-01", "tls-alpn-01"]);

    [Theory]
    [InlineData(59, false)]
    [InlineData(60, true)]
    public void A_certificate_is_renewed_when_a_third_of_its_lifetime_remains(int day, bool isDue) => Assert.Equal(
        isDue, RenewalRules.IsOrderDue(new StoredCertificate(Issue(TimeSpan.FromDays(90))), Settings, Start.AddDays(day)));

    [Fact]
    public void A_certificate_of_another_authority_is_replaced_immediately() => Assert.True(RenewalRules.IsOrderDue(
        new StoredCertificate(Issue(TimeSpan.FromDays(90))), Settings with { Authority = "https://other.test/dir" }, Start));

    [Fact]
    public void Failed_validations_stay_within_five_in_an_hour_and_alternate_the_challenge()
    {
        var (record, now) = (StoredCertificate.Empty, Start);
        List<(double Minute, string Challenge)> attempts = [];
        while (attempts.Count < 100)
        {
            attempts.Add(((now - Start).TotalMinutes, record.Challenge ?? "http-01"));
            record = RenewalRules.Fail(record, Settings, new AcmeException("dns", "") { Challenge = attempts[^1].Challenge }, now);
            now = record.Failure!.RetryAt;
            Assert.False(RenewalRules.IsOrderDue(record, Settings, now.AddSeconds(-1)));
        }

        Assert.Equal([0, 2, 6, 14, 30, 62], attempts.Take(6).Select(attempt => attempt.Minute));
        Assert.Equal(["http-01", "tls-alpn-01", "http-01"], attempts.Take(3).Select(attempt => attempt.Challenge));
        Assert.Equal(360, attempts[^1].Minute - attempts[^2].Minute);
    }

    [Fact]
    public void A_short_lifetime_shortens_our_pauses_but_not_those_of_the_authority()
    {
        var record = new StoredCertificate(Issue(TimeSpan.FromMinutes(2)));
        var limited = new AcmeException("rateLimited", "") { IsTransient = true, RetryAfter = TimeSpan.FromHours(3) };

        Assert.Equal(Start.AddSeconds(6), RenewalRules.Fail(record, Settings, new AcmeException("dns", ""), Start).Failure!.RetryAt);
        Assert.Equal(Start.AddHours(3), RenewalRules.Fail(record, Settings, limited, Start).Failure!.RetryAt);
    }

    [Theory]
    [InlineData(-48, -24, 1)]
    [InlineData(5000, 5001, 72 * 24)]
    [InlineData(59 * 24, 61 * 24, 60 * 24)]
    [InlineData(20, 10, 60 * 24)]
    public void A_window_causes_neither_a_loop_nor_an_expiry_and_keeps_a_time_that_is_in_it(int from, int to, int expectedHour)
    {
        var window = new AcmeWindow(Start.AddHours(from), Start.AddHours(to));

        var changed = RenewalRules.Reschedule(Issue(TimeSpan.FromDays(90)), window, TimeSpan.Zero, Start);

        Assert.Equal((Start.AddHours(expectedHour), Start.AddMinutes(1)), (changed.RenewAt, changed.CheckAt));
    }

    [Fact]
    public void The_record_of_a_removed_host_stays_while_it_has_a_valid_certificate_or_a_pause()
    {
        var issued = new StoredCertificate(Issue(TimeSpan.FromDays(90)));
        var paused = RenewalRules.Fail(StoredCertificate.Empty, Settings, new AcmeException("dns", ""), Start);

        Assert.All([issued, paused], record => Assert.False(RenewalRules.IsObsolete(record, Start.AddHours(1))));
        Assert.All([issued, paused], record => Assert.True(RenewalRules.IsObsolete(record, Start.AddDays(90))));
    }

    [Fact]
    public void The_identifier_for_renewal_information_keeps_the_leading_zero_of_the_serial_number()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([0xFB, 0xFF]));
        using var certificate = request.Create(
            request.SubjectName, X509SignatureGenerator.CreateForECDsa(key), Start, Start.AddDays(1), [0x87, 0x65, 0x43, 0x21]);

        Assert.Equal("-_8.AIdlQyE", AcmeClient.FindId(certificate));
    }

    private static IssuedCertificate Issue(TimeSpan lifetime) =>
        new(Settings.Authority, "", "", Start, Start + lifetime, RenewalRules.GetRenewalTime(Start, Start + lifetime), Start);
}
