namespace Coordination.Site.Tests.Deployment;

/// <summary>A machine for one member: its addresses, its disk and its process. A new member can take the place of the old one.</summary>
internal sealed class Machine : IAsyncDisposable
{
    private const int DiskMegabytes = 2048;
    private const int MemoryBytes = 512 << 20;

    private readonly MountedDisk _disk;
    private readonly Certificates _certificates;
    private readonly Resolver _resolver;

    private Machine(string name, DirectoryInfo folder, MountedDisk disk, Certificates certificates, Resolver resolver)
    {
        (Name, _disk, _certificates, _resolver) = (name, disk, certificates, resolver);
        Process = new Service(name, folder);
    }

    public string Name { get; }

    public Service Process { get; }

    public LoopbackPorts Ports { get; set; } = LoopbackPorts.Find() with { Scheme = "https" };

    public string ClientUrl => Ports.ClientUrl.GetLeftPart(UriPartial.Authority);

    /// <summary>Gets the URL at which the other members reach this one.</summary>
    public string PeerUrl => $"https://127.0.0.1:{AdvertisedPeerPort ?? Ports.Peer}";

    /// <summary>Gets or sets the port of a relay in front of the member; null for none.</summary>
    public int? AdvertisedPeerPort { get; set; }

    public string DataFolder => Path.Combine(_disk.Folder.FullName, "data");

    public int UsedDiskMiB
    {
        get
        {
            var drive = new DriveInfo(_disk.Folder.FullName);
            return (int)((drive.TotalSize - drive.AvailableFreeSpace) >> 20);
        }
    }

    /// <summary>Gets the folder with the files of the built-in CA.</summary>
    public string TrustFolder => Path.Combine(DataFolder, "pki");

    /// <summary>Gets or sets the installed server program.</summary>
    public string Program { get; set; } = "";

    /// <summary>Gets or sets the zone for the next starts; null for none.</summary>
    public string? Zone { get; set; }

    /// <summary>Gets or sets the flags that say which cluster a new member belongs to.</summary>
    public IReadOnlyList<string> ClusterFlags { get; set; } = [];

    /// <summary>Gets the flags that both a restore and a start need.</summary>
    public IEnumerable<string> Identity =>
        [$"--name={Name}", $"--data-dir={DataFolder}", $"--initial-advertise-peer-urls={PeerUrl}", .. ClusterFlags];

    public static async Task<Machine> Create(string name, DirectoryInfo folder, Certificates certificates, Resolver resolver) =>
        new(name, folder, await MountedDisk.Small(DiskMegabytes), certificates, resolver);

    public void Start(params string[] flags) => Process.Start(
        new ServerCommand(Program) { Runner = _resolver.Runner, Variables = new() { ["COORDCTL_CONTEXTS"] = $"{TrustFolder}/contexts" } },
        [
            .. Identity, $"--listen-client-urls={ClientUrl}", $"--advertise-client-urls={ClientUrl}",
            $"--listen-peer-urls={Ports.PeerUrl.GetLeftPart(UriPartial.Authority)}",
            .. Security(), $"--memory-limit-bytes={MemoryBytes}", "--registry-user=checks",
            "--check-networks=127.0.0.0/8", .. Zone is null ? Array.Empty<string>() : [$"--zone={Zone}"], .. flags,
        ]);

    /// <summary>Kills the member, and deletes its data.</summary>
    public async Task Lose()
    {
        await Process.Kill();
        Directory.Delete(DataFolder, recursive: true);
    }

    /// <summary>Makes the disk so small that less is free than a member leaves to the writes of clients.</summary>
    public Task FillDisk() => _disk.Resize(UsedDiskMiB + 7);

    public Task EnlargeDisk() => _disk.Resize(DiskMegabytes);

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        await _disk.DisposeAsync();
    }

    /// <summary>The checks sign in for each call, so passwords must be cheap.</summary>
    private string[] Security() =>
        _certificates.IsBuiltIn ? ["--certificate-lifetime=1m", "--bcrypt-cost=4"] : [.. Tls("--"), .. Tls("--peer-")];

    private string[] Tls(string prefix) =>
    [
        $"{prefix}cert-file={_certificates.CertificateFile(Name)}", $"{prefix}key-file={_certificates.KeyFile(Name)}",
        $"{prefix}trusted-ca-file={_certificates.AuthorityFile}", $"{prefix}client-cert-auth",
    ];
}
