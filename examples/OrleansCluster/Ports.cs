using System.Net;

namespace OrleansCluster;

/// <summary>The ports of all processes on one machine, 59 in all. On separate machines, all silos can have the same ones.</summary>
/// <param name="First">The first port.</param>
/// <param name="HasTls">Whether the store uses TLS.</param>
/// <param name="HasPods">Whether each silo has a separate IP address, like a pod.</param>
internal sealed record Ports(int First, bool HasTls, bool HasPods)
{
    private const int SilosMax = 19;

    /// <summary>Gets the addresses at which a silo may run. In production, this is usually one DNS name for all silos.</summary>
    public IEnumerable<Uri> Seeds => Enumerable.Range(1, SilosMax).Select(StoreOf);

    public Uri FrontEndOf(int number) => new($"http://127.0.0.1:{First + number - 1}");

    public IPAddress AddressOf(int number) => HasPods ? new IPAddress([127, 0, 1, (byte)number]) : IPAddress.Loopback;

    public IPEndPoint SiloOf(int number) => new(AddressOf(number), First + (3 * number) - 1);

    public IPEndPoint GatewayOf(int number) => new(AddressOf(number), SiloOf(number).Port + 1);

    public Uri StoreOf(int number) => new($"{(HasTls ? "https" : "http")}://{AddressOf(number)}:{SiloOf(number).Port + 2}");
}
