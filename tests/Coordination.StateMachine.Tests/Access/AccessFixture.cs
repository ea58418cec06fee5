using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Tests.Partitions;

namespace Coordination.StateMachine.Tests.Access;

/// <summary>A partition with users and roles, and short ways to change them and to send commands of a user.</summary>
internal sealed class AccessFixture
{
    private readonly PartitionFixture _partition = new();

    public PartitionState State => _partition.State;

    public AccessRules Rules => _partition.View.Access;

    public MetadataSnapshot Metadata => _partition.View.Metadata;

    /// <summary>Returns a caller as a member would identify it now.</summary>
    public CommandCaller As(string user) => new(user, Rules.Status.Changes);

    public void Enable(bool isEnabled = true) => Change(Rules.Status with { IsEnabled = isEnabled });

    public void SetUser(string name, params string[] roles) =>
        Change(Rules.Status with { Revision = Rules.Status.Revision + 1 }, AccessRows.Write(new StoredUser(name, "hash", roles, 1)));

    public void SetRole(string name, params KeyPermission[] permissions) =>
        Change(Rules.Status with { Revision = Rules.Status.Revision + 1 }, AccessRows.Write(new StoredRole(name, permissions)));

    public void DeleteUser(string name) => Change(Rules.Status, AccessRows.DeleteUser(name));

    public ApplyError Apply(Command command) => Run(command).Error;

    public ApplyResult Run(Command command) => _partition.Apply(command);

    /// <summary>Parses a permission such as <c>rw a-c</c>, <c>r a</c> or <c>w a-</c>, where the last one has no end.</summary>
    public static KeyPermission Permission(string text)
    {
        var parts = text.Split(' ', '-');
        var kind = parts[0] switch
        {
            "r" => PermissionKind.Read,
            "w" => PermissionKind.Write,
            _ => PermissionKind.ReadWrite,
        };
        var end = parts is [_, _] ? [] : parts[2].Length == 0 ? [0] : PartitionFixture.Bytes(parts[2]);
        return new KeyPermission(kind, PartitionFixture.Bytes(parts[1]), end);
    }

    private void Change(AccessStatus status, params MetadataWrite[] writes)
    {
        var command = new MetadataWriteCommand([AccessRows.Write(Metadata, status with { Changes = status.Changes + 1 }), .. writes]);
        Assert.Equal(new MetadataWriteResult(true, Metadata.Version + 1), _partition.Apply(command).Result);
    }
}
