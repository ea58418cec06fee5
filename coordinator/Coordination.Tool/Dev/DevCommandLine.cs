using System.Collections.ObjectModel;
using Coordination.Server.Configuration;

namespace Coordination.Tool.Dev;

/// <summary>Reads the flags of dev mode: those of the server with other defaults, and its own.</summary>
internal static class DevCommandLine
{
    private const string StoreUrl = "http://127.0.0.1:2379";
    private const string ProxyUrl = "http://127.0.0.1:8080";
    private const string DnsAddress = "127.0.0.1:8600";

    private static readonly Setting<bool> IsDev = SettingSection.Common.Part("dev", SettingForms.Boolean, false, "Run in dev mode.");

    private static readonly Setting<bool> RunsDemo = SettingSection.Common.Part(
        "demo", SettingForms.Boolean, false, "Also run two instances of a service that share a lock and elect a leader.");

    private static readonly Setting<IReadOnlyList<Uri>> ProxyListen = SettingSection.Common.Part(
        "proxy-listen", UrlForms.Listened, [new Uri(ProxyUrl)], $"URL of the proxy; {ProxyUrl} by default.");

    private static readonly SettingTable Table = new("ETCD_", [.. CommandLine.Table.All, IsDev, RunsDemo, ProxyListen]);

    private static readonly CommandLineReader<DevOptions> Reader = new(Table, Create) { Help = Help, Version = HelpText.Version };

    /// <summary>Reads the arguments. Environment variables are ignored, because they may configure a real member.</summary>
    public static CommandLineResult<DevOptions> Read(IReadOnlyList<string> arguments) =>
        Reader.Read(arguments, ReadOnlyDictionary<string, string>.Empty, File.ReadAllText);

    private static string Help() => $"""
        Usage: coordinator --dev [--demo] [--flag=value ...]

        Runs the store, the proxy, DNS and the console on loopback, without TLS or users. Not for production.

          --demo                {RunsDemo.Help}
          --data-dir            Keep the data in this folder. By default, it is deleted on exit.
          --listen-client-urls  URL of the store and the console; {StoreUrl} by default.
          --proxy-listen        {ProxyListen.Help}
          --dns-listen          Address of the DNS server; {DnsAddress} by default.
          --log-level           debug, info, warn or error; warn by default.

        Port 0 selects a free port. The other flags of coordinator --help also work. ETCD_* variables are ignored.

        """;

    private static DevOptions Create(SettingValues values, ConfigurationReport report)
    {
        SetDefault("listen-client-urls", StoreUrl);
        SetDefault("advertise-client-urls", UrlForms.Listened.Write(values.Get(MemberSettings.ListenClientUrls)));
        SetDefault("listen-peer-urls", "http://127.0.0.1:0");
        SetDefault("dns-listen", DnsAddress);
        SetDefault("log-format", "console");
        SetDefault("log-level", "warn");
        foreach (var urls in new[] { MemberSettings.ListenClientUrls, ProxyListen })
        {
            if (values.Get(urls).Any(static url => url.Scheme != Uri.UriSchemeHttp))
            {
                report.Refuse($"{values.Describe(urls)} is not possible in dev mode; use http:// URLs.");
            }
        }

        return new DevOptions(
            NodeOptionsFactory.Create(values, report), KeepsData: values.Get(MemberSettings.DataDirectory).Length > 0,
            values.Get(ProxyListen), values.Get(RunsDemo));

        // A setting keeps the value of a source that was read earlier.
        void SetDefault(string name, string text) =>
            Table.Find(name)!.Read(new GivenSetting(SettingSource.Application, $"--{name}", name, text), values, report);
    }
}
