using System.Text;
using System.Text.RegularExpressions;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Doctor;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>The verdict on services, jobs and proxies, from the keys in the store.</summary>
public sealed class WorkloadTests
{
    private const string Report = "services-proxies-problems/edge";
    private const string Failed = """{"state":"failed","error":"IOException: No space left."}""";
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    public static TheoryData<string> AlertNames => [.. Causes.Keys];

    /// <summary>Gets, for each alert: the metric that it reads, a store with its cause, and the summary.</summary>
    internal static Dictionary<string, (string Metric, Store Store, string Summary)> Causes { get; } = new()
    {
        ["ServiceHasNoInstance"] = (
            "coordination_services_without_instance", new() { Services = [new("db", 2, 2, true, "")] }, "Service db: 0 of 2 accept work."),
        ["ServiceHasNoLeader"] = (
            "coordination_services_without_leader", new() { Services = [new("db", 2, 0, true, "")] }, "Service db has no healthy leader"),
        ["JobFails"] = (
            "coordination_jobs_failing", new(("jobs/mail/runs/1", Failed)), "Job mail failed in its last run. IOException: No space left."),
        ["ProxyRequestsFail"] = (
            "coordination_proxy_requests_total",
            new((Report, """{"failing":[{"service":"shop","requests":50,"errors":3,"cause":"status 500 from instance a"}]}""")),
            "3 of 50 requests for shop failed at proxy edge. The last one got status 500 from instance a."),
        ["ProxyRejectsDeclaration"] = (
            "coordination_proxy_rejected_declarations",
            new((Report, """{"refused":1,"refusals":[{"subject":"the document","source":"config/proxy","reason":"line 3"}]}""")),
            "Proxies found an error in the document (config/proxy): line 3"),
        ["ProxyIssuerFails"] = (
            "coordination_proxy_issuer_failing", new((Report, """{"issuers":[{"issuer":"login","reason":"status 404"}]}""")),
            "Tokens of the issuer login are refused at proxy edge: status 404"),
        ["ProxySiteIsStale"] = ("coordination_proxy_site_stale", new((Report, """{"staleSites":["west"]}""")), "The site west is stale"),
        ["ProxyRegistryLostInstances"] = (
            "coordination_proxy_kept_instances", new((Report, """{"lostInstances":3}""")), "The proxy edge still uses 3 instances"),
        ["ProxyCertificateExpires"] = (
            "coordination_proxy_certificate_expiry_seconds",
            new((Report, """{"certificate":{"file":"a.pem","until":"2026-02-02T12:00:00Z"}}""")),
            "The certificate a.pem of edge expires in 2d"),
        ["ProxyCertificateIsNotRenewed"] = (
            "coordination_proxy_acme_lifetime_left_ratio",
            new((Report, """{"automaticCertificates":[{"host":"a","from":"2026-01-01T00:00:00Z","until":"2026-01-02T00:00:00Z"}]}""")),
            "There is no valid certificate for a."),
        ["ProxyCertificateOrderFails"] = (
            "coordination_proxy_acme_failures",
            new((
                Report,
                """{"automaticCertificates":[{"host":"a","from":"2026-01-01T00:00:00Z","until":"2026-03-01T00:00:00Z","error":"DNS"}]}""")),
            "Proxies cannot get a certificate for a: DNS."),
    };

    [Theory, MemberData(nameof(AlertNames))]
    public async Task A_cause_gives_one_finding_with_the_name_and_severity_of_its_alert(string alert)
    {
        var (metric, store, summary) = Causes[alert];
        var rules = RepositoryFile.Read("deploy/monitoring/prometheus/alerts.yml");
        var rule = Regex.Match(rules, $@"- alert: {alert}\s.*?severity: \w+", RegexOptions.Singleline).Value;

        var finding = Assert.Single(await FindIn(store));

        Assert.Equal(alert, finding.Problem.ToString());
        Assert.StartsWith(summary, finding.Summary, StringComparison.Ordinal);
        Assert.Contains(metric, rule, StringComparison.Ordinal);
        Assert.EndsWith(finding.IsCritical ? "critical" : "warning", rule, StringComparison.Ordinal);
        Assert.True(finding.Page.Length == 0 || RepositoryFile.Read($"docs/{finding.Page}").Length > 0);
    }

    [Theory]
    [InlineData("failed", 1)]
    [InlineData("failed succeeded", 0)]
    [InlineData("succeeded failed skipped failed", 2)]
    [InlineData("succeeded interrupted", 0)]
    [InlineData("succeeded interrupted interrupted", 2)]
    [InlineData("failed paused", 0)]
    public async Task A_job_fails_until_it_succeeds_or_is_paused(string states, int failures)
    {
        var keys = states.Split(' ').Select(static (state, run) =>
            state == "paused" ? ("jobs/a/paused", "") : ($"jobs/a/runs/{run}", $$"""{"state":"{{state}}"}"""));

        Assert.Equal(failures, Assert.Single((await WorkloadState.ReadAsync(new Store([.. keys]))).Jobs).Failures.Count);
    }

    [Fact]
    public async Task A_job_that_the_limit_cuts_off_is_not_judged_by_its_old_runs()
    {
        var state = await WorkloadState.ReadAsync(new Store(
        [
            .. Enumerable.Range(0, WorkloadState.JobKeysMax).Select(static run => ($"jobs/{(run == 0 ? 'a' : 'b')}/runs/{run}", Failed)),
        ]));

        Assert.Equal("a", Assert.Single(WorkloadRules.Run(state, Now)).Subject);
        Assert.EndsWith("the jobs after the first 1.", Assert.Single(state.NotChecked), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Locks_beyond_the_limit_are_named_as_not_checked()
    {
        var state = await WorkloadState.ReadAsync(
            new Store([.. Enumerable.Range(0, WorkloadState.LockKeysMax).Select(static key => ($"locks/{key}/1", ""))]));

        Assert.EndsWith("the remaining locks.", Assert.Single(state.NotChecked), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proxy_of_an_earlier_release_is_named_and_its_summary_is_used()
    {
        var state = await WorkloadState.ReadAsync(new Store(
            (Report, "{}"), ("services-proxies-draining/edge", "{}"), ("services-proxies-draining/old", "{}"),
            ("services-proxies-summary/old", """{"requests":[1],"errors":[0],"refused":1,"refusals":[]}""")));

        Assert.EndsWith("may not write their report: the proxies old.", Assert.Single(state.NotChecked), StringComparison.Ordinal);
        Assert.Equal(Problem.ProxyRejectsDeclaration, Assert.Single(WorkloadRules.Run(state, Now)).Problem);
    }

    [Theory]
    [InlineData("config/proxy/state", "{}", 1)]
    [InlineData("services/.protected-edge", "{}", 1)]
    [InlineData("services/shop/1", """{"metadata":{"proxy.path":"/"}}""", 1)]
    [InlineData("services/shop/1", """{"address":"shop"}""", 0)]
    public async Task A_missing_proxy_is_mentioned_if_the_cluster_has_proxy_settings(string key, string value, int lines)
    {
        var state = await WorkloadState.ReadAsync(new Store((key, value)));

        Assert.Equal(lines, state.NotChecked.Count(static line => line.Contains("no proxy reports", StringComparison.Ordinal)));
        Assert.Empty((await WorkloadState.ReadAsync(new Store((key, value), (Report, "{}")))).NotChecked);
    }

    [Fact]
    public async Task A_failure_is_one_finding_for_all_proxies_and_their_metrics()
    {
        const string Failing = """{"failing":[{"service":"shop","requests":10,"errors":5}]}""";
        var proxy = new ObservedServer("edge:8081")
        {
            Now = new ServerMetrics("""coordination_proxy_requests_total{service="shop",code="500"} 2"""),
        };
        var state = await WorkloadState.ReadAsync(new Store((Report, Failing), ($"{Report}-2", Failing)));

        var findings = Diagnosis.Of(new Examination([]) { Workload = state, Proxies = [proxy] }).Findings;

        Assert.Equal(
            "10 of 20 requests for shop failed at 2 proxies.",
            Assert.Single(findings, static finding => finding.Problem == Problem.ProxyRequestsFail).Summary);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("no report")]
    [InlineData("null")]
    [InlineData("""{"failing":[null,{}],"refusals":[null],"issuers":null,"automaticCertificates":[null,{"host":"being ordered"}]}""")]
    public async Task A_report_without_a_problem_gives_no_finding(string report) => Assert.Empty(await FindIn(new Store((Report, report))));

    private static async Task<IEnumerable<Finding>> FindIn(Store store) => WorkloadRules.Run(await WorkloadState.ReadAsync(store), Now);

    internal sealed class Store(params (string Key, string Value)[] keys) : IWorkloadSource
    {
        public IReadOnlyList<ServiceSummary> Services { get; init; } = [new("healthy", 2, 1, true, "a")];

        public Task<IReadOnlyList<ServiceSummary>> ListServicesAsync() => Task.FromResult(Services);

        public Task<IReadOnlyList<(string Queue, long Dead)>> ListDeadLettersAsync() => Task.FromResult<IReadOnlyList<(string, long)>>([]);

        public Task<IReadOnlyList<UnstableElection>> ListUnstableElectionsAsync() => Task.FromResult<IReadOnlyList<UnstableElection>>([]);

        public Task<IReadOnlyList<string>> ListReadablePrefixesAsync() => Task.FromResult<IReadOnlyList<string>>([]);

        public Task<IReadOnlyList<StoredKey>> ReadAsync(string prefix, int limit) => Task.FromResult<IReadOnlyList<StoredKey>>(
        [
            .. keys.Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal)).Take(limit)
                .Select(static key => new StoredKey(key.Key, Encoding.UTF8.GetBytes(key.Value), 0, 1, 1)),
        ]);
    }
}
