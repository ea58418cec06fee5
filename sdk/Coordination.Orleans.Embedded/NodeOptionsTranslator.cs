using System.Net;
using System.Text;
using Coordination.Server;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>Translates the options of an application to those of the node.</summary>
internal static class NodeOptionsTranslator
{
    /// <summary>The system's limit for the path of a unix socket, in bytes.</summary>
    private const int SocketPathMax = 107;

    /// <summary>The history that a nearly full store keeps. Rewritten states can fill it within seconds.</summary>
    private static readonly TimeSpan KeptWhenFull = TimeSpan.FromSeconds(2);

    /// <summary>Returns the name of the member, which is also the default name of the silo.</summary>
    public static string NameOf(EmbeddedCoordinationOptions options) => options.Address?.Authority ?? "default";

    /// <exception cref="OrleansConfigurationException">An option is missing or invalid; the message names it.</exception>
    public static void Check(EmbeddedCoordinationOptions options)
    {
        CheckSeeds(options);
        if (!options.HasDataDirectory)
        {
            return;
        }

        if (string.IsNullOrEmpty(options.DataDirectory))
        {
            throw new OrleansConfigurationException(
                $"{nameof(options.DataDirectory)} is empty. Set it to a folder that survives restarts, one for each process.");
        }

        if (Encoding.UTF8.GetByteCount(SocketOf(options)) > SocketPathMax)
        {
            throw new OrleansConfigurationException(
                $"The path of {nameof(options.DataDirectory)} is too long for a unix socket: {SocketOf(options)} has more than "
                + $"{SocketPathMax} bytes. Use a shorter path.");
        }

        if (options.Address is null)
        {
            if (options.InitialMembers.Count > 0)
            {
                throw new OrleansConfigurationException(
                    $"{nameof(options.InitialMembers)} are set, but not {nameof(options.Address)}. Set it to the one of this process.");
            }

            return;
        }

        CheckUrls(options.InitialMembers.Append(options.Address));
    }

    /// <exception cref="OrleansConfigurationException">A URL cannot be that of a member.</exception>
    public static void CheckUrls(IEnumerable<Uri> addresses)
    {
        foreach (var address in addresses)
        {
            if (!address.IsAbsoluteUri || address.Scheme is not ("http" or "https") || address.IsDefaultPort)
            {
                throw new OrleansConfigurationException(
                    $"{address.OriginalString} is not a URL with a port, such as http://10.0.0.1:2380.");
            }
        }
    }

    public static NodeOptions Apply(EmbeddedCoordinationOptions options, NodeOptions node)
    {
        // The application itself needs no port. Tools on the same machine can use the socket, if they run as the same user.
        var socket = new Uri($"unix://{SocketOf(options)}");
        node = node with
        {
            Name = NameOf(options),
            DataDirectory = Path.GetFullPath(options.DataDirectory),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
            RunsSilo = false,
            Zone = string.IsNullOrWhiteSpace(options.Zone) ? null : options.Zone.Trim(),
            AutoCompaction = node.AutoCompaction with { KeptWhenFull = KeptWhenFull },
        };
        if (options.Address is { } address)
        {
            var members = options.InitialMembers.Append(address).DistinctBy(TextOf).ToList();
            var isInitial = options.InitialMembers.Count is 0 || members.Count == options.InitialMembers.Count;
            node = node with
            {
                InitialClusterState = isInitial ? InitialClusterState.New : InitialClusterState.Existing,
                ListenPeerUrls = [ListenUrlOf(address)],
                InitialAdvertisePeerUrls = [new Uri(TextOf(address))],
                InitialCluster = members.ToDictionary(
                    static member => member.Authority, static IReadOnlyList<Uri> (member) => [new Uri(TextOf(member))]),
            };
        }

        return options.ConfigureNode?.Invoke(node) ?? node;
    }

    private static void CheckSeeds(EmbeddedCoordinationOptions options)
    {
        CheckUrls(options.Seeds);
        var problem = options switch
        {
            { HasSeeds: false, HasDataDirectory: false } =>
                $"A process without a data directory needs {nameof(options.Seeds)}. Set them to the addresses of the other processes.",
            { HasSeeds: false } => null,
            { InitialMembers.Count: > 0 } =>
                $"{nameof(options.Seeds)} and {nameof(options.InitialMembers)} are both set. Remove {nameof(options.InitialMembers)}.",
            { HasDataDirectory: true, Address: null } =>
                $"{nameof(options.Seeds)} are set, but not {nameof(options.Address)}. Set it to the one of this process.",
            { Voters: not (3 or 5) } => $"{nameof(options.Voters)} is {options.Voters}. Set it to 3 or 5.",
            { ReplaceAfter.TotalSeconds: < 2 } => $"{nameof(options.ReplaceAfter)} is too short. Set it to at least 2 seconds.",
            _ => null,
        };
        if (problem is not null)
        {
            throw new OrleansConfigurationException(problem);
        }
    }

    private static string SocketOf(EmbeddedCoordinationOptions options) =>
        Path.Combine(Path.GetFullPath(options.DataDirectory), "client.sock");

    /// <summary>The ids of members follow from the text of their URLs, so it must not depend on a slash at the end.</summary>
    private static string TextOf(Uri address) => address.GetLeftPart(UriPartial.Authority);

    /// <summary>Listens on all interfaces if the address has a host name, which can belong to any of them.</summary>
    private static Uri ListenUrlOf(Uri address) => IPAddress.TryParse(address.DnsSafeHost, out _) || address.Host == "localhost"
        ? new Uri(TextOf(address))
        : new Uri($"{address.Scheme}://0.0.0.0:{address.Port}");
}
