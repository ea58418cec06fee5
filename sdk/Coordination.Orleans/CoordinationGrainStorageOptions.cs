using Orleans.Storage;

namespace Coordination.Orleans;

/// <summary>The options of a grain storage.</summary>
public sealed class CoordinationGrainStorageOptions : CoordinationProviderOptions, IStorageProviderSerializerOptions
{
    /// <summary>Gets or sets the serializer of states.</summary>
    /// <value>The default is the serializer that is registered in the silo, which writes JSON.</value>
    public IGrainStorageSerializer GrainStorageSerializer { get; set; } = null!;

    /// <summary>Gets or sets how long a write waits for a full store to free space.</summary>
    internal TimeSpan SpaceWait { get; set; }
}
