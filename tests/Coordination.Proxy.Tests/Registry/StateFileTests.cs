using Coordination.Proxy.Tests.Routing;

namespace Coordination.Proxy.Tests.Registry;

public sealed class StateFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("proxy-state-");

    private string FilePath => Path.Combine(_folder.FullName, "state");

    [Fact]
    [Trait("Tier", "System")]
    public void A_written_state_can_be_read()
    {
        var instance = new ServiceInstance
        {
            Service = "orders",
            Id = "1",
            Address = "10.0.0.1",
            Port = 80,
            Tags = ["blue"],
            Metadata = new Dictionary<string, string> { ["proxy.path"] = "/x" },
            Zone = "west",
            Weight = 0,
            Version = "2",
            Health = InstanceHealth.Warning,
            Note = "slow",
            IsDraining = true,
        };
        var document = new StoredDocument(7, """{ "routes": [] }""");
        new StateFile(FilePath).Write(RegistrySnapshot.Empty.WithInstances([instance]) with { Document = document });

        var read = new StateFile(FilePath).Find();

        Assert.Equal(document, read!.Document);
        Assert.Equivalent(instance, read.Services["orders"]["1"], strict: true);
        Assert.Equal(["state"], _folder.GetFiles().Select(file => file.Name));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
        }
    }

    [Fact]
    public void A_missing_file_has_no_state() => Assert.Null(new StateFile(FilePath).Find());

    [Fact]
    public void Every_changed_or_missing_byte_is_detected()
    {
        new StateFile(FilePath).Write(RegistrySnapshot.Empty.WithInstances([Sample.Instance("a", "1")]));
        var bytes = File.ReadAllBytes(FilePath);
        for (var i = 0; i < bytes.Length; i++)
        {
            byte[] changed = [.. bytes];
            changed[i] ^= 1;
            File.WriteAllBytes(FilePath, changed);
            Assert.Throws<InvalidDataException>(() => new StateFile(FilePath).Find());
            File.WriteAllBytes(FilePath, bytes[..i]);
            Assert.Throws<InvalidDataException>(() => new StateFile(FilePath).Find());
        }
    }

    [Fact]
    public void A_file_of_another_format_is_not_used()
    {
        File.WriteAllText(FilePath, "coordination-proxy-state 2 00\n{}");

        Assert.Throws<InvalidDataException>(() => new StateFile(FilePath).Find());
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
