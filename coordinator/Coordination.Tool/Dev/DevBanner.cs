using Coordination.Server;
using Coordination.Tool.Demo;

namespace Coordination.Tool.Dev;

/// <summary>The text that dev mode prints when it serves: the addresses, and a next step.</summary>
internal static class DevBanner
{
    public static string Write(CoordinatorNode node, Uri proxy, DevOptions options, bool isConsoleReady)
    {
        var store = node.ClientUrl.GetLeftPart(UriPartial.Authority);
        var console = $"{store}/ui/{(isConsoleReady ? "" : " (building; ready within a minute)")}";
        return $"""
            Coordination {ProductVersion.Release} is ready in dev mode. Press Ctrl+C to stop it.

              Console  {(options.Node.HasConsole ? console : "off")}
              Store    {store}
              Proxy    {proxy}SERVICE/
              DNS      {(node.DnsEndPoints is [var dns, ..] ? $"{dns}, for SERVICE.service.{options.Node.Dns.Domain}" : "off")}
              Data     {(options.KeepsData ? Path.GetFullPath(options.Node.DataDirectory) : "deleted on exit; --data-dir=FOLDER keeps it")}

            {(options.RunsDemo ? DemoStep(proxy) : FirstStep(node.ClientUrl, proxy))}

            """;
    }

    private static string DemoStep(Uri proxy) => $"""
        The demo is starting. Open the console, and call the two instances through the proxy:

          curl {proxy}{DemoInstance.Service}/
        """;

    private static string FirstStep(Uri store, Uri proxy) => $$"""
        Add --demo for live data. Or register a service (here the store itself), and call it through the proxy:

          curl -X PUT {{store}}v1/services/hello/instances/a -d '{"address":"{{store.DnsSafeHost}}","port":{{store.Port}},"ttl":"600s"}'
          curl {{proxy}}hello/version --fail --silent --retry 5 --retry-all-errors
        """;
}
