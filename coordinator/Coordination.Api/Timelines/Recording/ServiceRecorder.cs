using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Coordination.Formats;
using Coordination.Recipes;
using KeyValue = Coordination.StateMachine.Mvcc.KeyValue;

namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// Follows the default registry in one partition, and records registrations, their health and drains, and the steps of rollouts. Only the
/// keeper's thread uses it.
/// </summary>
internal sealed class ServiceRecorder(RecordWriter writer, HolderReader holders, EndCauses causes)
{
    /// <summary>The number of operators' drains, and of rollouts, that are remembered.</summary>
    private const int MarksMax = 4096;

    private readonly Dictionary<(string Service, string Id), Instance> _instances = [];
    private readonly HashSet<(string Service, string Id)> _drained = [];
    private readonly Dictionary<string, int> _rolloutSteps = new(StringComparer.Ordinal);

    /// <param name="key">The key.</param>
    /// <param name="user">The user that wrote it; null if it is unknown.</param>
    public void OnPut(KeyValue key, string? user)
    {
        var value = key.Value.Length <= RecordedKeys.ValueBytesMax ? key.Value : default;
        switch (Split(key.Key))
        {
            case ["services", var service, var id]:
                Register((service, id), key, Read(value), user);
                break;
            case ["services", var service, var id, "drained"] when _drained.Count < MarksMax:
                _drained.Add((service, id));
                UpdateDrain((service, id), key.ModRevision, user);
                break;
            case ["services-rollouts", var service] when Rollout.Find(value.Span) is { } rollout:
                AddRollout(service, rollout, user);
                break;
            default:
                break;
        }
    }

    public void OnDeleted(byte[] key, AppliedInput write)
    {
        switch (Split(key))
        {
            case ["services", var service, var id] when _instances.Remove((service, id), out var instance):
                writer.Unfollow(instance.Owner);
                Close(instance.Health);
                Close(instance.Drain);
                writer.Close(instance.Registration, causes.OfInstance(write, instance.Holder));
                break;
            case ["services", var service, var id, "drained"]:
                _drained.Remove((service, id));
                UpdateDrain((service, id), write.Revision, write.User);
                break;
            default:
                break;
        }
    }

    private static string[] Split(byte[] key) =>
        Utf8.IsValid(key) && Encoding.UTF8.GetString(key).Split('/') is var parts && !parts.Contains(string.Empty) ? parts : [];

    private static InstanceDocument Read(ReadOnlyMemory<byte> value)
    {
        try
        {
            return value.IsEmpty ? new InstanceDocument() : RecipesJson.Reader.Read<InstanceDocument>(value);
        }
        catch (JsonException failure)
        {
            return new InstanceDocument { Status = "critical", Note = $"Its value cannot be read: {failure.Message}" };
        }
    }

    private static string Describe(Rollout rollout) => rollout.IsRunning
        ? $"{rollout.Percent}% for version {rollout.To} instead of {rollout.From}"
        : $"{rollout.State}, from version {rollout.From} to {rollout.To}. {rollout.Reason}".TrimEnd();

    private void Register((string Service, string Id) place, KeyValue key, InstanceDocument document, string? user)
    {
        var (address, version) = (Holder.Clean($"{document.Address}{(document.Port > 0 ? $":{document.Port}" : "")}"), document.Version);
        if (!_instances.TryGetValue(place, out var instance))
        {
            var name = TimelineNames.Services + place.Service;
            var first = holders.ReadWriter(user, key.Lease) with { Name = Holder.Clean(place.Id) };
            if (TimelineNames.OwnerOf(name, first) is var owner && !writer.TryFollow(owner))
            {
                return;
            }

            var opened = writer.Open(name, RecordKind.Registered, key.CreateRevision, first, key.Lease);
            _instances[place] = instance = new Instance(opened, owner);
        }

        var (registration, holder) = (instance.Registration, instance.Holder with { Host = address, Value = Holder.Clean(version) });
        if (registration.Lease != key.Lease)
        {
            writer.AddMoment(registration.Name, RecordKind.Replaced, holder, "registered again with another lease");
        }

        writer.Update(registration, holder, key.Lease);
        UpdateHealth(instance, document, key.ModRevision);
        instance.IsDraining = document.Draining == true;
        UpdateDrain(place, key.ModRevision, user);
    }

    private void UpdateHealth(Instance instance, InstanceDocument document, long revision)
    {
        RecordKind? kind = document.Status?.ToLowerInvariant() switch
        {
            null or "passing" => null,
            "warning" => RecordKind.Warning,
            _ => RecordKind.Critical,
        };
        if (kind != instance.Health?.Kind)
        {
            Close(instance.Health);
            instance.Health = kind is { } known
                ? writer.Open(instance.Registration.Name, known, revision, instance.Holder, detail: Holder.Clean(document.Note))
                : null;
        }
    }

    private void UpdateDrain((string Service, string Id) place, long revision, string? user)
    {
        var isMarked = _drained.Contains(place);
        if (_instances.TryGetValue(place, out var instance) && (isMarked || instance.IsDraining) == (instance.Drain is null))
        {
            var detail = user is { Length: > 0 } && user != instance.Holder.User ? $"by {user}" : isMarked ? "by an operator" : "";
            Close(instance.Drain);
            instance.Drain = instance.Drain is null
                ? writer.Open(instance.Registration.Name, RecordKind.Draining, revision, instance.Holder, detail: Holder.Clean(detail))
                : null;
        }
    }

    private void AddRollout(string service, Rollout rollout, string? user)
    {
        if (_rolloutSteps.Count >= MarksMax)
        {
            _rolloutSteps.Clear();
        }

        // Proxies also rewrite a rollout without changing its step.
        var step = HashCode.Combine(rollout.Id, rollout.State, rollout.Step);
        if (user is not null && _rolloutSteps.GetValueOrDefault(service) != step)
        {
            var detail = Holder.Clean(Describe(rollout));
            writer.AddMoment(TimelineNames.Services + service, RecordKind.Rollout, holders.ReadWriter(user, 0), detail);
        }

        _rolloutSteps[service] = step;
    }

    private void Close(OpenRecord? condition)
    {
        if (condition is not null)
        {
            writer.Close(condition, EndCause.Released);
        }
    }

    private sealed class Instance(OpenRecord registration, string owner)
    {
        public OpenRecord Registration => registration;

        public string Owner => owner;

        public Holder Holder => registration.Holder;

        /// <summary>Gets or sets a value that indicates whether its own value says that it drains.</summary>
        public bool IsDraining { get; set; }

        public OpenRecord? Health { get; set; }

        public OpenRecord? Drain { get; set; }
    }
}
