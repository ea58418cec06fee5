namespace OrleansCluster;

/// <summary>The ports of all processes on one machine, 50 in all. On separate machines, all silos can have the same ones.</summary>
internal sealed record Ports(int First)
{
    private const int SilosMax = 16;

    /// <summary>Gets the addresses at which a silo may run. In production, this is usually one DNS name for all silos.</summary>
    public IEnumerable<Uri> Seeds => Enumerable.Range(1, SilosMax).Select(StoreOf);

    public Uri FrontEndOf(int number) => new($"http://127.0.0.1:{First + number - 1}");

    public int SiloOf(int number) => First + (3 * number) - 1;

    public int GatewayOf(int number) => SiloOf(number) + 1;

    public Uri StoreOf(int number) => new($"http://127.0.0.1:{SiloOf(number) + 2}");
}
